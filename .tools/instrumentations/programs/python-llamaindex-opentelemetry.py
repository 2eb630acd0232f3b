import otel  # noqa: F401, comes first
import use

use.llamaindex()
