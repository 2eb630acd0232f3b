{{/*
Adapts the generated queries to pods whose instance label changes when they restart. The arguments are the chart's context, the text of a rule
file or dashboard, and the quote that starts a PromQL string in that text.

The generated queries deduplicate replicas with max without (instance, pod). If instance is the pod's IP address, the periods before
and after a restart look like two replicas, and only the larger increase counts. Adding up all instances would be wrong too: the
rules of every release see every installation in a Prometheus, including those with replicas, and write the same recorded series.

So the adapted queries add up the instances of each replica, and then take the maximum across replicas. A replica is identified by
its pod label. Without a pod label, its instance is copied to the temporary label bot_replica. IP addresses without a pod label are
ambiguous: they count as restarts of one pod if this release has one replica and no monitor, and as replicas otherwise.

Only increases and deltas need this. For a current value, the maximum is already correct.
*/}}
{{- define "bot-exporter.sumAcrossRestarts" }}
{{- $v := .context.Values }}
{{- $addressesAreReplicas := or (gt (int $v.replicas) 1) $v.serviceMonitor.enabled $v.podMonitor.enabled }}
{{- $instances := ternary ".*" "[a-zA-Z].*" (not (empty $addressesAreReplicas)) }}
{{- $labeled := printf `label_replace(label_replace(${1}, "bot_replica", "$$1", "instance", "(%s)"), "bot_replica", "", "pod", ".+")` $instances }}
{{- $adapted := printf "max without (bot_replica, pod) (sum without (instance) (%s))" $labeled | replace `"` .quote }}
{{- regexReplaceAll `max without \(instance, pod\) \(((?:increase|delta)\((?:[^()]|\([^()]*\))*\))\)` .text $adapted }}
{{- end }}
