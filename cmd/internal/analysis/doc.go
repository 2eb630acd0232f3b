// Package analysis has one subdirectory for each offline command of bot-exporter. A command has its flags and its output there,
// starting with command.go, and leaves the work to exporter/input and exporter/analysis. It never changes an exporter's state.
//
// The results must agree with the metrics of a running exporter, so the commands apply events with
// the same collectors and can adopt the settings from the exporter's checkpoint.
//
// This package has no code of its own. Its tests run several commands on the same input, and compare the output with testdata.
package analysis
