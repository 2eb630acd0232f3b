"""The scripted callers of the voice agents, and the agents' tools.

They tell record-voice.mjs what they say, hear and run, which is where the expected counts of a recording come from.
"""

import asyncio
import json
import math
import os
import struct
import time
from collections.abc import AsyncIterator
from dataclasses import dataclass
from urllib.request import urlopen

SAMPLE_RATE = 24_000
FRAME_SAMPLES = 480
FRAME_SECONDS = FRAME_SAMPLES / SAMPLE_RATE
TONE = b"".join(struct.pack("<h", int(16_000 * math.sin(2 * math.pi * 400 * i / SAMPLE_RATE))) for i in range(FRAME_SAMPLES))
SILENCE = bytes(len(TONE))

INSTRUCTIONS = "Help the caller."
GREETING_PROMPT = "Greet the caller."
FIXED_GREETING = "Welcome."


@dataclass
class Line:
    """A message of the user. The mock LLM calls the tool that the text names, and rejects the text "fail"."""

    text: str
    pause: float = 1  # seconds between the end of the bot's previous message and this line
    interrupts: bool = False  # if set, the pause counts from the start of the bot's message instead


@dataclass
class Call:
    chat: str
    user: str
    lines: list[Line]
    fixed_greeting: bool = False  # if set, the bot greets without an LLM call


# Pipecat ends a turn 2.5 seconds after the bot's last word, so there are pauses on both sides of that limit.
CALLS = [
    Call("c1", "u1", [Line("Hello."), Line("What is the weather?", pause=3), Line("Thanks.")]),
    Call("c2", "u2", [Line("Hello."), Line("No, wait.", pause=0.5, interrupts=True), Line("Please transfer to human.")]),
    Call("c3", "u1", [Line("Hello."), Line("fail"), Line("Are you there?", pause=4)]),
    Call("c4", "u3", [Line("Hello.")], fixed_greeting=True),
]


async def report(kind: str, **details: str) -> None:
    body = json.dumps({"kind": kind, **details}).encode()
    await asyncio.to_thread(lambda: urlopen(f"{os.environ['MOCK']}/report", body).close())


async def weather(city: str) -> str:
    """Tells the weather."""
    await report("tool", name="weather")
    return "sunny"


async def transfer_to_human() -> str:
    """Asks a human agent to take over."""
    await report("tool", name="transfer_to_human")
    return "requested"


def is_speech(audio: bytes) -> bool:
    """Replaces a voice activity model, because callers speak in a tone and are otherwise completely silent."""
    return any(audio)


class Caller:
    """Plays the user in one call. The bot's output calls on_bot_started and on_bot_finished for each message."""

    def __init__(self, call: Call) -> None:
        self.call = call
        self._bot_started = asyncio.Event()
        self._bot_finished = asyncio.Event()
        self._speaking = False

    async def microphone(self) -> AsyncIterator[bytes]:
        """Yields 16-bit mono audio in real time."""
        due = time.monotonic()
        while True:
            due += FRAME_SECONDS
            await asyncio.sleep(due - time.monotonic())
            yield TONE if self._speaking else SILENCE

    async def say(self, text: str) -> None:
        """Speaks for a second. The mock transcribes any audio as the text that was reported last."""
        self._speaking = True
        await asyncio.sleep(1)
        self._speaking = False

    async def talk(self) -> None:
        """Waits for the greeting, says the lines of the call, and returns when it is time to hang up."""
        await self._hear()
        for line in self.call.lines:
            if not line.interrupts:
                await self._bot_finished.wait()
            await asyncio.sleep(line.pause)
            await report("user", chat=self.call.chat, user=self.call.user, text=line.text)
            self._bot_started.clear()
            await self.say(line.text)
            if line.text != "fail":
                await self._hear()
        await self._bot_finished.wait()
        await asyncio.sleep(1)

    async def _hear(self) -> None:
        await asyncio.wait_for(self._bot_started.wait(), 60)

    async def on_bot_started(self) -> None:
        self._bot_finished.clear()
        self._bot_started.set()
        await report("bot")

    def on_bot_finished(self) -> None:
        self._bot_finished.set()
