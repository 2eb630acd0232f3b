package span

// These tables let the tests of whole conventions check that they cover every entry.
var (
	NamesOfFields  = attributeNames
	KeptAttributes = keptAttributes
	ModelVendors   = modelVendors
)

// CountedOperations returns "attribute=value" for each operation that produces an event by itself.
func CountedOperations() (list []string) {
	for _, c := range conventions {
		for value, a := range c.activities {
			if a.kind != 0 && !a.sumsChildren {
				list = append(list, c.attribute+"="+value)
			}
		}
	}
	return list
}
