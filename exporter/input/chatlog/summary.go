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
	Export   string         `json:"export,omitempty"` // the known export that the columns identify
	Rows     int            `json:"rows"`             // including the skipped rows
	Columns  []Column       `json:"columns"`
	Roles    []Role         `json:"roles,omitempty"`
	Kinds    []Kind         `json:"kinds,omitempty"`
	Unused   []string       `json:"unused_columns,omitempty"` // columns that have values but no meaning
	Skipped  map[string]int `json:"skipped,omitempty"`        // number of rows by reason
	Warnings []string       `json:"warnings,omitempty"`

	// These fields report which facts the table records. Without them, the corresponding KPIs are unknown.
	HasUsers         bool `json:"has_users"`
	HasBots          bool `json:"has_bots"`
	HasChannels      bool `json:"has_channels"`
	HasFallbacks     bool `json:"has_fallbacks"`
	HasHandovers     bool `json:"has_handovers"` // in a column, or as messages of human agents
	HasResponseTimes bool `json:"has_response_times"`

	// These fields report that the layout of the table dictates some KPIs, which are then unknown too.
	AlwaysAnswered bool `json:"always_answered"` // each row is a question with its answer, and no answer is missing
	RowsAreChats   bool `json:"rows_are_chats"`  // nothing connects the rows, so each question counts as a chat

	FilesAreChats bool `json:"files_are_chats,omitempty"` // the table consists of concatenated files, which stand in for chat IDs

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

// Kind describes a kind of row, such as a click.
type Kind struct {
	Column  string `json:"column"`
	Value   string `json:"value"` // "*" stands for all values that are not listed
	Rows    int    `json:"rows"`
	Skipped int    `json:"skipped"`
}

// Lines returns the columns, roles, kinds and skipped rows as lines of text. It leaves out the warnings.
func (s *Summary) Lines() []string {
	format := s.Format
	if s.Export != "" {
		format += " from " + s.Export
	}
	lines := []string{fmt.Sprintf("Read %s of %s.", countRows(s.Rows), format)}
	lines = appendList(lines, "Columns", s.Columns, Column.describe)
	lines = appendList(lines, "Unused columns", s.Unused, display)
	lines = appendList(lines, "Roles", s.Roles, Role.describe)
	lines = appendList(lines, "Kinds", s.Kinds, Kind.describe)
	if s.FilesAreChats {
		lines = append(lines, "No column identifies the chat, so each of the combined files counts as a separate chat.")
	}
	for _, reason := range slices.Sorted(maps.Keys(s.Skipped)) {
		lines = append(lines, fmt.Sprintf("Skipped %s: %s.", countRows(s.Skipped[reason]), reason))
	}
	return lines
}

// appendList appends a line with a title and the first items, unless there are none.
func appendList[T any](lines []string, title string, items []T, describe func(T) string) []string {
	const maxListed = 40
	if len(items) == 0 {
		return lines
	}
	var parts []string
	for _, item := range items[:min(len(items), maxListed)] {
		parts = append(parts, describe(item))
	}
	if len(items) > maxListed {
		parts = append(parts, fmt.Sprintf("and %d more (see check --format=json)", len(items)-maxListed))
	}
	return append(lines, title+": "+strings.Join(parts, ", "))
}

func (c Column) describe() string {
	if c.Note == "" {
		return c.Meaning + "=" + display(c.Name)
	}
	return fmt.Sprintf("%s=%s (%s)", c.Meaning, display(c.Name), c.Note)
}

func (r Role) describe() string {
	return fmt.Sprintf("%s=%s (%s)", display(r.Value), r.Role, countRows(r.Rows))
}

func (k Kind) describe() string {
	name := display(k.Column) + "=" + display(k.Value)
	if k.Value == anyOther {
		name = "other values of " + display(k.Column)
	}
	switch k.Skipped {
	case 0:
		return fmt.Sprintf("%s (%s)", name, countRows(k.Rows))
	case k.Rows:
		return fmt.Sprintf("%s (%s, skipped)", name, countRows(k.Rows))
	}
	return fmt.Sprintf("%s (%s, %d skipped)", name, countRows(k.Rows), k.Skipped)
}

func countRows(n int) string {
	if n == 1 {
		return "1 row"
	}
	return fmt.Sprintf("%d rows", n)
}
