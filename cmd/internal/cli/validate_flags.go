package cli

import (
	"fmt"
	"math"
	"net"
)

// CheckAddress returns an error unless the value of a flag is a listen address of the form
// host:port.
func CheckAddress(flag, value string) error {
	_, port, err := net.SplitHostPort(value)
	if err == nil {
		_, err = net.LookupPort("tcp", port)
	}
	if err != nil {
		return fmt.Errorf("--%s=%s must be host:port, such as 127.0.0.1:9850 or :9850", flag, value)
	}
	return nil
}

// CheckPositive returns an error unless the value of a flag is a finite number greater than 0.
func CheckPositive(flag string, v float64) error {
	if v > 0 && !math.IsInf(v, 1) {
		return nil
	}
	return fmt.Errorf("--%s=%g must be a number greater than 0", flag, v)
}
