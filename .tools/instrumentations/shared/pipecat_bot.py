"""The parts that the spoken and the typed Pipecat bot have in common."""

import asyncio

import caller
from pipecat.frames.frames import Frame, LLMMessagesAppendFrame
from pipecat.pipeline.pipeline import Pipeline
from pipecat.pipeline.worker import PipelineParams, PipelineWorker
from pipecat.processors.aggregators.llm_context import LLMContext
from pipecat.services.llm_service import FunctionCallParams
from pipecat.services.openai.llm import OpenAILLMService
from pipecat.workers.runner import WorkerRunner


async def weather(params: FunctionCallParams, city: str) -> None:
    """Tells the weather."""
    await params.result_callback(await caller.weather(city))


async def transfer_to_human(params: FunctionCallParams, city: str = "") -> None:
    """Asks a human agent to take over."""
    await params.result_callback(await caller.transfer_to_human())


def context() -> LLMContext:
    return LLMContext(tools=[weather, transfer_to_human])


def llm() -> OpenAILLMService:
    return OpenAILLMService(settings=OpenAILLMService.Settings(model="gpt-4o-mini", system_instruction=caller.INSTRUCTIONS))


def prompt(role: str, content: str) -> Frame:
    return LLMMessagesAppendFrame([{"role": role, "content": content}], run_llm=True)


async def run(pipeline: Pipeline, user: caller.Caller, greeting: Frame) -> None:
    """Runs the pipeline until the user hangs up."""
    worker = PipelineWorker(
        pipeline,
        params=PipelineParams(audio_in_sample_rate=caller.SAMPLE_RATE, enable_metrics=True, enable_usage_metrics=True),
        enable_tracing=True,
        conversation_id=user.call.chat,
        additional_span_attributes={"user.id": user.call.user},
    )
    runner = WorkerRunner(handle_sigint=False)
    await runner.add_workers(worker)
    running = asyncio.create_task(runner.run())
    await worker.queue_frame(greeting)
    await user.talk()
    await runner.cancel()
    await running
