// Package analysis implements the offline commands of bot-exporter: replay, backfill, report,
// chats, why and verdict. They read historical events from a file or from the start of the stream,
// and never change an exporter's state. This package handles flags, input and output, and most of
// the computation is in its subdirectories.
//
// The results must agree with the metrics of a running exporter, so the commands apply events with
// the same collectors and can adopt the settings from the exporter's checkpoint.
package analysis
