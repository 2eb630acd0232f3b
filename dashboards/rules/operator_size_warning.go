package rules

import "fmt"

// maxOperatorSpec is the size of the largest PrometheusRule spec that the Prometheus Operator accepts.
const maxOperatorSpec = 512 << 10

// SizeWarnings returns a warning if the Prometheus Operator would reject the PrometheusRule among the generated files.
func SizeWarnings(files map[string][]byte) Warnings {
	if len(files[operatorFile]) <= maxOperatorSpec {
		return nil
	}
	return Warnings{fmt.Sprintf("%s has %d KiB, and the Prometheus Operator loads none of its rules if they exceed %d KiB; "+
		"if you use the Operator, remove some overrides, or split the file's groups among several PrometheusRule objects",
		operatorFile, len(files[operatorFile])>>10, maxOperatorSpec>>10)}
}
