// Package daemon implements the long-running commands of bot-exporter: serve, receive and demo. It
// builds the storage, the engine, the NATS connections, the web server and the HTTP receiver from
// the flags, and manages their lifecycle.
//
// The order of startup and shutdown matters. The checkpoint is loaded before anything connects to
// NATS, and the store and the embedded server are closed only after everything that uses them has
// stopped. The whole shutdown must fit into the grace periods of systemd, Docker and Kubernetes.
package daemon
