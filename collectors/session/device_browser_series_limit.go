package session

// admitGroup enforces the exporter's total series limit for a user group, which is a combination of
// bot, channel, device and browser. It returns g unchanged if the group's series already exist or
// fit within the limit. Otherwise it sets the device and browser to "__other__". A new group needs
// one gauge series per rolling window and one counter series.
func (t *State) admitGroup(g groupKey) groupKey {
	if _, ok := t.users.index[g]; ok || t.pairs.HasCapacity(len(t.users.windows)+1) {
		return g
	}
	return groupKey{pair: g.pair}
}
