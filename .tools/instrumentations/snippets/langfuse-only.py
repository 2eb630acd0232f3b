"""An application that can only export to Langfuse. It runs with versions 3 and later of the SDK."""

from langfuse import get_client, propagate_attributes

langfuse = get_client()
assert langfuse.auth_check()
for chat, calls, fails in ("c-1", 1, False), ("c-1", 2, False), ("c-2", 1, True):
    context = {"trace_id": langfuse.create_trace_id()}  # Langflow chooses its own trace IDs
    with (
        langfuse.start_as_current_observation(name="turn", trace_context=context) as turn,
        propagate_attributes(session_id=chat, user_id="u-1"),
    ):
        for _ in range(calls):
            turn.start_observation(name="chat", as_type="generation", model="m").end()
        if fails:
            turn.update(level="ERROR")
        else:
            turn.score_trace(name="user-feedback", value=1, data_type="BOOLEAN", comment="Thank you")
            turn.score(name="accuracy", value=0.5)
langfuse.create_score(name="csat", value=4, session_id="c-1")
langfuse.flush()

try:
    langfuse.get_prompt("greeting")
except Exception as error:
    assert "bot-exporter accepts only traces and scores" in str(error), error
else:
    raise AssertionError("get_prompt() succeeded")
