package timetext

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestScanNumberKeepsEveryDigit(t *testing.T) {
	for text, want := range map[string]Number{
		"0": {}, "12.": {Whole: 12}, "12.5": {12, 5e8, 1, false}, "9,1234567891": {9, 123456789, 10, false},
		"1.234e1": {12, 34e7, 2, true}, "1.79E+12": {179e10, 0, -10, true}, "8999999999999999999": {Whole: 9e18 - 1},
		"1." + strings.Repeat("0", 126): {Whole: 1, Decimals: 126},
	} {
		got, ok := ScanNumber(text)
		assert.True(t, ok, text)
		assert.Equal(t, want, got, text)
	}
	for _, text := range []string{"", ".5", "-1", "1x2", "1e", "1e-3", "1.2.3", "9e18", "1e19", "1." + strings.Repeat("0", 127)} {
		_, ok := ScanNumber(text)
		assert.False(t, ok, text)
	}
}

func TestSizeOfAUnixTimeDeterminesItsUnit(t *testing.T) {
	for text, want := range map[string]struct {
		nanos   int64
		precise bool
	}{
		"631152000": {631152000e9, true}, "4102444799.25": {4102444799.25e9, true}, "1790000000123.5": {1790000000123.5e6, true},
		"1790000000123456": {1790000000123456e3, true}, "1790000000123456789": {1790000000123456789, true},
		"1.790000001e12": {1790000001e9, true}, "1.79000001e12": {179000001e10, false}, "631151999": {}, "4102444800": {},
	} {
		n, _ := ScanNumber(text)
		got, precise, ok := n.Unix()
		assert.Equal(t, want.precise, precise, text)
		require.Equal(t, want.nanos != 0, ok, text)
		if ok {
			assert.Equal(t, want.nanos, got.UnixNano(), text)
		}
	}
}
