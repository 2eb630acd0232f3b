// Package faulttest breaks the exporter where only the whole program can show what comes of it: it kills daemon and broker, fills
// the disk, and takes messages back. It holds tests only; the packages below it help the tests of all others. What one package
// alone can show is tested there: damaged files and power cuts in storage, brokers and clusters of three in jetstream, streams
// that were replaced in exporter.
//
// TestNATSLoopsSurviveFaults runs one set of faults against every loop that reads or writes NATS. A new loop belongs in its list.
//
// The oracle of the crash tests is the same fold, run once without interruption over the messages as the broker stored them. They
// compare the bytes of the state, not rounded metrics.
package faulttest
