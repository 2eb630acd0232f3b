"""A Pipecat bot without audio. The user types the lines of the calls, and every greeting comes from the LLM."""

import asyncio

import caller
import otel  # noqa: F401, comes before the framework
import pipecat_bot
from pipecat.frames.frames import Frame, LLMFullResponseEndFrame, LLMTextFrame
from pipecat.pipeline.pipeline import Pipeline
from pipecat.processors.aggregators.llm_response_universal import LLMContextAggregatorPair, LLMUserAggregatorParams
from pipecat.processors.frame_processor import FrameDirection, FrameProcessor
from pipecat.turns.user_turn_strategies import ExternalUserTurnStrategies


class Typist(caller.Caller):
    def __init__(self, call: caller.Call, keyboard: FrameProcessor) -> None:
        super().__init__(call)
        self._keyboard = keyboard

    async def say(self, text: str) -> None:
        await self._keyboard.queue_frame(pipecat_bot.prompt("user", text))


class Screen(FrameProcessor):
    def __init__(self, user: caller.Caller) -> None:
        super().__init__()
        self._user = user
        self._writing = False

    async def process_frame(self, frame: Frame, direction: FrameDirection) -> None:
        await super().process_frame(frame, direction)
        if isinstance(frame, LLMTextFrame) and not self._writing:
            self._writing = True
            await self._user.on_bot_started()
        elif isinstance(frame, LLMFullResponseEndFrame) and self._writing:
            self._writing = False
            self._user.on_bot_finished()
        await self.push_frame(frame, direction)


async def main() -> None:
    for call in caller.CALLS:
        turns = LLMUserAggregatorParams(user_turn_strategies=ExternalUserTurnStrategies())  # the default loads a speech model
        typed, written = LLMContextAggregatorPair(pipecat_bot.context(), user_params=turns)
        user = Typist(call, typed)
        pipeline = Pipeline([typed, pipecat_bot.llm(), Screen(user), written])
        await pipecat_bot.run(pipeline, user, pipecat_bot.prompt("developer", caller.GREETING_PROMPT))


asyncio.run(main())
