"""A LiveKit voice agent. Its jobs run in the mock room of LiveKit's console mode, so it needs no LiveKit server."""

import asyncio
import time

import caller
import otel  # noqa: F401, comes before the framework
from livekit import rtc
from livekit.agents import Agent, AgentServer, AgentSession, JobContext, JobExecutorType, function_tool, room_io, vad
from livekit.agents.voice import io
from livekit.plugins import openai
from livekit.protocol.models import Room


class Microphone(io.AudioInput):
    def __init__(self, user: caller.Caller) -> None:
        super().__init__(label="microphone")
        self._audio = user.microphone()

    async def __anext__(self) -> rtc.AudioFrame:
        return rtc.AudioFrame(await anext(self._audio), caller.SAMPLE_RATE, 1, caller.FRAME_SAMPLES)


class Speaker(io.AudioOutput):
    """Takes as long to play a message as a real speaker does."""

    def __init__(self, user: caller.Caller) -> None:
        super().__init__(label="speaker", capabilities=io.AudioOutputCapabilities(pause=False))
        self._user = user
        self._start: float | None = None
        self._duration = 0.0
        self._timer: asyncio.TimerHandle | None = None

    async def capture_frame(self, frame: rtc.AudioFrame) -> None:
        await super().capture_frame(frame)
        self._duration += frame.duration
        if self._start is None:
            self._start = time.time()
            self.on_playback_started(created_at=self._start)
            await self._user.on_bot_started()

    def flush(self) -> None:
        super().flush()
        if self._start is not None:
            self._timer = asyncio.get_running_loop().call_later(self._start + self._duration - time.time(), self._finish, False)

    def clear_buffer(self) -> None:
        self._finish(True)

    def _finish(self, interrupted: bool) -> None:
        if self._start is None:
            return
        if self._timer:
            self._timer.cancel()
        played = min(time.time() - self._start, self._duration)
        self._start, self._duration = None, 0.0
        self.on_playback_finished(playback_position=played, interrupted=interrupted)
        self._user.on_bot_finished()


class ToneDetector(vad.VAD):
    def __init__(self) -> None:
        super().__init__(capabilities=vad.VADCapabilities(update_interval=caller.FRAME_SECONDS))

    def stream(self) -> vad.VADStream:
        return ToneStream(self)


class ToneStream(vad.VADStream):
    async def _main_task(self) -> None:
        frames: list[rtc.AudioFrame] = []  # of the current utterance
        speech = silence = 0.0

        def send(kind: vad.VADEventType, audio: list[rtc.AudioFrame]) -> None:
            event = vad.VADEvent(kind, 0, time.time(), speech, silence, audio, speaking=bool(frames))
            event.raw_accumulated_speech, event.raw_accumulated_silence = 0 if silence else speech, silence
            self._event_ch.send_nowait(event)

        async for frame in self._input_ch:
            if not isinstance(frame, rtc.AudioFrame):
                continue
            if caller.is_speech(bytes(frame.data)):
                speech, silence = speech + frame.duration, 0.0
                frames.append(frame)
                if len(frames) == 1:
                    send(vad.VADEventType.START_OF_SPEECH, [frame])
            else:
                silence += frame.duration
            send(vad.VADEventType.INFERENCE_DONE, [frame])
            if frames and silence > 0.3:
                utterance, frames = frames, []
                send(vad.VADEventType.END_OF_SPEECH, utterance)
                speech = 0.0


async def answer(ctx: JobContext) -> None:
    call = next(call for call in caller.CALLS if call.chat == ctx.job.room.name)
    user = caller.Caller(call)
    [participant] = ctx.room.remote_participants.values()
    participant.identity, participant.sid = call.user, f"PA_{call.chat}"
    ctx.room.local_participant.sid, ctx.room.local_participant.kind = "PA_agent", rtc.ParticipantKind.PARTICIPANT_KIND_AGENT

    session = AgentSession(
        vad=ToneDetector(),
        stt=openai.STT(),
        llm=openai.LLM(model="gpt-4o-mini"),
        tts=openai.TTS(response_format="pcm"),
        turn_handling={"turn_detection": "vad", "interruption": {"mode": "vad"}},  # the other modes call LiveKit Cloud
    )
    session.input.audio, session.output.audio = Microphone(user), Speaker(user)
    agent = Agent(instructions=caller.INSTRUCTIONS, tools=[function_tool(caller.weather), function_tool(caller.transfer_to_human)])
    await session.start(agent, room=ctx.room, room_options=room_io.RoomOptions(text_output=False), record=False)
    if call.fixed_greeting:
        session.say(caller.FIXED_GREETING)
    else:
        session.generate_reply(instructions=caller.GREETING_PROMPT)
    try:
        await user.talk()
    finally:
        ctx.shutdown()


async def main() -> None:
    server = AgentServer(job_executor_type=JobExecutorType.THREAD, host="127.0.0.1")
    server.rtc_session(answer)
    started = asyncio.Event()
    server.on("worker_started", started.set)
    running = asyncio.create_task(server.run(devmode=True, unregistered=True))
    await started.wait()
    for call in caller.CALLS:
        await server.simulate_job(call.chat, fake_job=True, agent_identity="agent", room_info=Room(sid=f"RM_{call.chat}", name=call.chat))
        while server.active_jobs:
            await asyncio.sleep(0.5)
    await server.aclose()
    await running


asyncio.run(main())
