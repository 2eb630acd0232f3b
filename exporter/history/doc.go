// Package history records how much each counter has grown in each quarter of an hour, so that a report on any period
// needs no replay of events. It also records the number of users by the date of their previous visit, which gives the exact
// number of unique users for any run of days. The history contains no IDs or pseudonyms.
//
// A [Recorder] follows a collectors.Set and produces one [File] for each local day. A day has several files if recording
// began, was interrupted or changed its time zone on that day. Three rules ensure that no increase is lost or counted twice:
//
//   - Every checkpoint includes the open day and the finished days that are not on disk yet.
//   - A finished day is written to disk only after such a checkpoint, so a restart never records that day again.
//   - If a time is counted again, such as after a restore, [Merge] keeps one count of it. A stored count gives way only to
//     a count that covers the same time and has at least as many messages, or to a [Correction].
//
// The same messages always produce the same files. The package reads no clock and does no I/O; package storage stores the
// files, and package report reads them.
package history
