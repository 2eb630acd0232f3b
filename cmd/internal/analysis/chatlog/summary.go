package chatlog

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// Summary describes how a table was read. It contains no message text and no IDs of users or chats.
type Summary struct {
	Format   string         `json:"format"`
	Rows     int            `json:"rows"` // including the skipped rows
	Columns  []Column       `json:"columns"`
	Roles    []Role         `json:"roles,omitempty"`
	Skipped  map[string]int `json:"skipped,omitempty"` // number of rows by reason
	Warnings []string       `json:"warnings,omitempty"`

	// These fields report which facts the table records. Without them, the corresponding KPIs are unknown.
	HasUsers         bool `json:"has_users"`
	HasBots          bool `json:"has_bots"`
	HasChannels      bool `json:"has_channels"`
	HasFallbacks     bool `json:"has_fallbacks"`
	HasResponseTimes bool `json:"has_response_times"`

	// These fields report that the layout of the table dictates some KPIs, which are then unknown too.
	AlwaysAnswered bool `json:"always_answered"` // each row is a question with its answer, and no answer is missing
	RowsAreChats   bool `json:"rows_are_chats"`  // nothing connects the rows, so each question counts as a chat

	First time.Time `json:"first"` // time of the first event
	Last  time.Time `json:"last"`  // time of the last event
}

// Column describes a column that was used.
type Column struct {
	Meaning string `json:"meaning"` // as in the flag --column
	Name    string `json:"name"`
	Note    string `json:"note,omitempty"` // how the cells were interpreted
}

// Role describes a value of the role column.
type Role struct {
	Value string `json:"value"`
	Role  string `json:"role"` // as in the flag --role
	Rows  int    `json:"rows"`
}

// Lines returns the format, the columns, the roles and the skipped rows as lines of text. It leaves out the warnings.
func (s *Summary) Lines() []string {
	lines := []string{fmt.Sprintf("Read %s of %s.", countRows(s.Rows), s.Format)}
	var parts []string
	for _, c := range s.Columns {
		part := c.Meaning + "=" + display(c.Name)
		if c.Note != "" {
			part += " (" + c.Note + ")"
		}
		parts = append(parts, part)
	}
	lines = append(lines, "Columns: "+strings.Join(parts, ", "))
	if parts = nil; len(s.Roles) > 0 {
		for _, r := range s.Roles {
			parts = append(parts, fmt.Sprintf("%s=%s (%s)", display(r.Value), r.Role, countRows(r.Rows)))
		}
		lines = append(lines, "Roles: "+strings.Join(parts, ", "))
	}
	for _, reason := range slices.Sorted(maps.Keys(s.Skipped)) {
		lines = append(lines, fmt.Sprintf("Skipped %s: %s.", countRows(s.Skipped[reason]), reason))
	}
	return lines
}

func countRows(n int) string {
	if n == 1 {
		return "1 row"
	}
	return fmt.Sprintf("%d rows", n)
}
