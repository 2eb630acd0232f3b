package cli

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAddressNeedsAValidPort(t *testing.T) {
	require.NoError(t, CheckAddress("at", ":65535"))
	for _, address := range []string{"9850", ":65536"} {
		require.EqualError(t, CheckAddress("at", address), "--at="+address+" must be host:port, such as 127.0.0.1:9850 or :9850")
	}
}

func TestPositiveNumbersAreFinite(t *testing.T) {
	require.NoError(t, CheckPositive("rate", 0.01))
	for text, value := range map[string]float64{"0": 0, "-1": -1, "+Inf": math.Inf(1), "NaN": math.NaN()} {
		require.EqualError(t, CheckPositive("rate", value), "--rate="+text+" must be a number greater than 0")
	}
}
