import otel  # noqa: F401, comes first
import use
from openinference.instrumentation.llama_index import LlamaIndexInstrumentor

LlamaIndexInstrumentor().instrument()  # opentelemetry-instrument leaves it out
use.llamaindex()
