package self

import "github.com/bot-exporter/bot-exporter/collectors/metric"

// Metrics of the embedded NATS server. They appear only if --nats.embedded is set.
var (
	StorageUsed = gauge("bot_exporter_embedded_storage_used_bytes",
		"Total size of the streams on the embedded NATS server.")
	StorageLimit = gauge("bot_exporter_embedded_storage_limit_bytes",
		"Total size of the streams at which the embedded NATS server refuses new events. It depends on the free disk space.")
	StorageRatio = gauge("bot_exporter_embedded_storage_usage_ratio",
		"Fraction of the embedded NATS server's storage that is in use. At 0.9, the exporter drops the oldest counted events. "+
			"At 1, the server refuses new events. The value is also 1 for a day after a drop has left less than two days of events. "+
			"A stream whose own size limit fits into the storage is left out, because it discards old events instead.")
)

// StorageWarningRatio is the value of StorageRatio above which the status page, the log and the alert warn.
const StorageWarningRatio = 0.95

// Embedded returns the definitions of the embedded server's metrics.
func Embedded() []*metric.Def { return []*metric.Def{StorageUsed, StorageLimit, StorageRatio} }
