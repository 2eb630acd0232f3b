"""A Pipecat voice agent, whose transport is connected to a scripted caller."""

import asyncio

import caller
import otel  # noqa: F401, comes before the framework
import pipecat_bot
from pipecat.audio.vad.vad_analyzer import VADAnalyzer, VADParams
from pipecat.frames.frames import (
    BotStartedSpeakingFrame,
    BotStoppedSpeakingFrame,
    Frame,
    InputAudioRawFrame,
    OutputAudioRawFrame,
    StartFrame,
    TTSSpeakFrame,
)
from pipecat.pipeline.pipeline import Pipeline
from pipecat.processors.aggregators.llm_response_universal import LLMContextAggregatorPair, LLMUserAggregatorParams
from pipecat.processors.frame_processor import FrameDirection
from pipecat.services.openai.stt import OpenAISTTService
from pipecat.services.openai.tts import OpenAITTSService
from pipecat.transports.base_input import BaseInputTransport
from pipecat.transports.base_output import BaseOutputTransport
from pipecat.transports.base_transport import TransportParams
from pipecat.turns.user_stop import SpeechTimeoutUserTurnStopStrategy
from pipecat.turns.user_turn_strategies import UserTurnStrategies


class Microphone(BaseInputTransport):
    def __init__(self, user: caller.Caller) -> None:
        super().__init__(TransportParams(audio_in_enabled=True))
        self._user = user

    async def start(self, frame: StartFrame) -> None:
        await super().start(frame)
        await self.set_transport_ready(frame)
        self._recording = self.create_task(self._record())

    async def cleanup(self) -> None:
        await self.cancel_task(self._recording)
        await super().cleanup()

    async def _record(self) -> None:
        async for audio in self._user.microphone():
            await self.push_audio_frame(InputAudioRawFrame(audio, caller.SAMPLE_RATE, 1))


class Speaker(BaseOutputTransport):
    """Takes as long to play a message as a real speaker does."""

    def __init__(self, user: caller.Caller) -> None:
        super().__init__(TransportParams(audio_out_enabled=True))
        self._user = user

    async def start(self, frame: StartFrame) -> None:
        await super().start(frame)
        await self.set_transport_ready(frame)

    async def write_audio_frame(self, frame: OutputAudioRawFrame) -> bool:
        await asyncio.sleep(frame.num_frames / frame.sample_rate)
        return True

    async def push_frame(self, frame: Frame, direction: FrameDirection = FrameDirection.DOWNSTREAM) -> None:
        await super().push_frame(frame, direction)
        if direction != FrameDirection.DOWNSTREAM:  # the transport sends these frames in both directions
            return
        if isinstance(frame, BotStartedSpeakingFrame):
            await self._user.on_bot_started()
        elif isinstance(frame, BotStoppedSpeakingFrame):
            self._user.on_bot_finished()


class ToneDetector(VADAnalyzer):
    def num_frames_required(self) -> int:
        return caller.FRAME_SAMPLES

    def voice_confidence(self, buffer: bytes) -> float:
        return float(caller.is_speech(buffer))


async def main() -> None:
    for call in caller.CALLS:
        user = caller.Caller(call)
        turns = LLMUserAggregatorParams(
            vad_analyzer=ToneDetector(params=VADParams(min_volume=0)),
            user_turn_strategies=UserTurnStrategies(stop=[SpeechTimeoutUserTurnStopStrategy()]),  # the default model needs real speech
        )
        heard, said = LLMContextAggregatorPair(pipecat_bot.context(), user_params=turns)
        pipeline = Pipeline([Microphone(user), OpenAISTTService(), heard, pipecat_bot.llm(), OpenAITTSService(), Speaker(user), said])
        greeting = TTSSpeakFrame(caller.FIXED_GREETING) if call.fixed_greeting else pipecat_bot.prompt("developer", caller.GREETING_PROMPT)
        await pipecat_bot.run(pipeline, user, greeting)


asyncio.run(main())
