// Package faulttest tests the whole program under faults. It kills the exporter and the broker, fills the disk, and makes the broker
// lose messages. The package contains only tests. Faults that a single package can demonstrate are tested there: damaged files and
// power cuts in storage, broker and cluster failures in jetstream, and replaced streams in exporter.
//
// TestNATSLoopsSurviveFaults runs the same faults against every loop that reads from or writes to NATS. Add any new loop to it.
//
// The crash tests compare the exporter's state with one uninterrupted replay of the messages that the broker stored. They compare the
// encoded state byte for byte, because rounded metrics could hide a difference.
//
// The tests of a list of streams publish chats whose events are counted only in the right order, and compare the counts. They run the
// server in the environment variable NATS_SERVER, which may be an older version.
package faulttest
