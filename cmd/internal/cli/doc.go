// Package cli provides what the subcommands of bot-exporter share: flag groups for settings,
// logging, NATS and partitions, a rate-limited logger, and helpers for output files.
//
// Every flag can also be set by an environment variable, and all subcommands read the same
// variables. Adding a flag to a subcommand can therefore make it pick up a value that was meant for
// another one. See [Inherited].
package cli
