"""What programs do with models."""

import asyncio


def weather(city: str) -> str:
    """Tells the weather.

    Args:
        city: where
    """
    return "sunny"


where = {"type": "object", "properties": {"city": {"type": "string"}}}


def openai(client):
    """Calls OpenAI's API: plain, streamed, with a tool, an error and an embedding."""

    def ask(content, **more):
        return client.chat.completions.create(model="gpt-5-mini", messages=[{"role": "user", "content": content}], **more)

    ask("hello")
    for _ in ask("hello", stream=True, stream_options={"include_usage": True}):
        pass
    ask("weather?", tools=[{"type": "function", "function": {"name": "weather", "parameters": where}}])
    fails(lambda: ask("fail"))
    client.embeddings.create(model="text-embedding-3-small", input="hello")


def anthropic(client):
    """Calls Anthropic's API: plain, streamed, with a tool, and an error."""

    def ask(content, **more):
        return client.messages.create(model="claude-sonnet-5", max_tokens=100, messages=[{"role": "user", "content": content}], **more)

    ask("hello")
    for _ in ask("hello", stream=True):
        pass
    ask("weather?", tools=[{"name": "weather", "input_schema": where}])
    fails(lambda: ask("fail"))


def langchain():
    """Runs an agent of LangChain with a tool, and calls a model: streamed, with an error and with a stop. Then a tool asks for approval."""
    from langchain.agents import create_agent
    from langchain_core.tools import tool
    from langchain_openai import ChatOpenAI, OpenAIEmbeddings
    from langgraph.checkpoint.memory import InMemorySaver
    from langgraph.types import interrupt

    model = ChatOpenAI(model="gpt-5-mini", max_retries=0, stream_usage=True)
    create_agent(model, [weather], name="clerk").invoke({"messages": [{"role": "user", "content": "weather?"}]})
    for _ in model.stream("hello"):
        pass
    fails(lambda: model.invoke("fail"))
    OpenAIEmbeddings(model="text-embedding-3-small", check_embedding_ctx_length=False).embed_query("hello")

    reply = model.stream("stop")
    next(chunk for chunk in reply if chunk.text)
    reply.close()

    @tool("weather")
    def ask_first(city: str) -> str:
        """Tells the weather."""
        return interrupt("May I?")

    asker = create_agent(model, [ask_first], name="asker", checkpointer=InMemorySaver())
    asker.invoke({"messages": [{"role": "user", "content": "weather?"}]}, {"configurable": {"thread_id": "chat"}})


def llamaindex():
    """Runs an agent of LlamaIndex with a tool, calls a model (streamed and with an error), and streams a chat engine's reply."""
    from llama_index.core.agent.workflow import FunctionAgent
    from llama_index.core.chat_engine import SimpleChatEngine
    from llama_index.embeddings.openai import OpenAIEmbedding
    from llama_index.llms.openai import OpenAI

    def model():
        return OpenAI(model="gpt-5-mini", max_retries=0, additional_kwargs={"stream_options": {"include_usage": True}})

    async def clerk():
        await FunctionAgent(name="clerk", llm=model(), tools=[weather]).run("weather?")

    async def chat():
        reply = await SimpleChatEngine.from_defaults(llm=model()).astream_chat("hello")
        async for _ in reply.async_response_gen():
            pass

    asyncio.run(clerk())
    for _ in model().stream_complete("hello"):
        pass
    fails(lambda: OpenAI(model="gpt-5-mini", max_retries=0).complete("fail"))
    OpenAIEmbedding(model_name="text-embedding-3-small").get_text_embedding("hello")
    asyncio.run(chat())


async def openai_agents():
    """Runs agents of OpenAI's SDK: with a tool, streamed and with an error."""
    from agents import Agent, Runner, function_tool

    def agent(name, **more):
        return Agent(name=name, model="gpt-5-mini", **more)

    await Runner.run(agent("clerk", tools=[function_tool(weather)]), "weather?")
    async for _ in Runner.run_streamed(agent("greeter"), "hello").stream_events():
        pass
    await fails_later(Runner.run(agent("loser"), "fail"))


def crewai():
    """Runs an agent of CrewAI with a tool."""
    from crewai import LLM, Agent, Crew, Task
    from crewai.tools import tool

    clerk = Agent(role="clerk", goal="Help.", backstory="None.", llm=LLM(model="openai/gpt-5-mini"), tools=[tool(weather)])
    Crew(agents=[clerk], tasks=[Task(description="How is the weather in Paris?", expected_output="a word", agent=clerk)]).kickoff()


def fails(call):
    try:
        call()
    except Exception:
        return
    raise AssertionError("It should fail.")


async def fails_later(call):
    try:
        await call
    except Exception:
        return
    raise AssertionError("It should fail.")
