// Package analysis has one subdirectory for each offline command of bot-exporter: backfill, chats, replay, reportcmd (the command
// report), verdict and why. Start with command.go in each. The commands read historical events through package input, and never
// change an exporter's state. The commands why and verdict also share the packages chats, lookback and rejections.
//
// The results must agree with the metrics of a running exporter, so the commands apply events with
// the same collectors and can adopt the settings from the exporter's checkpoint.
//
// This package has no code of its own. Its tests run several commands on the same input, and compare the output with testdata.
package analysis
