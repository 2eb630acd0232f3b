package rules

import (
	"strconv"

	"go.yaml.in/yaml/v3"
)

// Amount is an amount of money in a configuration file.
type Amount float64

// UnmarshalYAML decodes a decimal number, which may be quoted. Unlike in plain YAML, a leading zero
// does not make the number octal.
func (a *Amount) UnmarshalYAML(n *yaml.Node) error {
	v, err := strconv.ParseFloat(n.Value, 64)
	if err != nil && n.Decode(&v) != nil { // YAML has further notations, such as 1_000
		return newTypeError(n, "amount")
	}
	*a = Amount(v)
	return nil
}
