package config

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestValidateRejectsInvalidSettings(t *testing.T) {
	for want, change := range map[string]func(*Config){
		`on-stream-mismatch is "maybe"; it must be one of [resume halt rebase reset]`:                         func(c *Config) { c.OnMismatch = "maybe" },
		"events.type_prefix is empty; remove it to use the default":                                           func(c *Config) { c.Events.TypePrefix = "" },
		"events.max_bytes is 1023; it must be at least 1024 so that valid events are not rejected":            func(c *Config) { c.Events.MaxSize = 1023 },
		"checkpoint.interval is 0s; it must be positive":                                                      func(c *Config) { c.CheckpointInterval = 0 },
		"CheckpointMessages is 0; it must be positive":                                                        func(c *Config) { c.CheckpointMessages = 0 },
		"WatchInterval is 0s; it must be positive":                                                            func(c *Config) { c.WatchInterval = 0 },
		"events.type_prefix is empty; remove it to use the default\nWatchInterval is 0s; it must be positive": func(c *Config) { c.WatchInterval, c.Events.TypePrefix = 0, "" },
	} {
		t.Run(want, func(t *testing.T) {
			c := Defaults()
			require.NoError(t, c.Validate())
			change(&c)
			require.EqualError(t, c.Validate(), want)
		})
	}
	least := Defaults()
	least.Events.MaxSize = 1024
	require.NoError(t, least.Validate())
}

func TestOnlyAPartitionHasAConstantLabel(t *testing.T) {
	c := Defaults()
	require.Nil(t, c.Labels())
	c.Partition.Index = 2
	c.Partition.Count = 4
	require.Equal(t, map[string]string{"partition": "2"}, c.Labels())
}

func TestNumberFromAFingerprintIsUsedOnlyIfValid(t *testing.T) {
	n := 1
	require.True(t, intField{&n}.parse("7"))
	require.False(t, intField{&n}.parse("x"))
	require.Equal(t, 7, n)
}
