package config

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/mapping"
)

func TestFingerprintRecordsTheMappingAndItsAbsence(t *testing.T) {
	withMapping := func(text string) Config {
		c := Defaults()
		var err error
		c.Mapping, err = mapping.Parse(text)
		require.NoError(t, err)
		return c
	}
	plain := Defaults()
	first := withMapping("# <ä>\n.a")
	second := withMapping(".b")

	assert.NotContains(t, plain.Fingerprint(), "mapping", "a fingerprint has the entry only if there is a mapping")
	assert.Equal(t, first.Fingerprint(), second.WithFingerprint(first.Fingerprint()).Fingerprint())
	assert.Nil(t, first.WithFingerprint(plain.Fingerprint()).Mapping)
	assert.Equal(t, "mapping: none -> "+first.Mapping.String(), first.ChangesFrom(plain))
	assert.Empty(t, withMapping(".b").ChangesFrom(second))
	assert.Equal(t, ".b", plain.InheritFrom(second.Fingerprint()).Mapping.Text())
	assert.Equal(t, ".b", second.InheritFrom(first.Fingerprint()).Mapping.Text())
}
