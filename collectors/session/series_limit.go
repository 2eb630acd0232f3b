package session

// admitGroup returns g if the group exists or fits within the total series limit. Otherwise it
// returns the pair's overflow group. A new group needs one gauge series per window and one counter
// series.
func (t *State) admitGroup(g groupKey) groupKey {
	if _, ok := t.users.index[g]; ok || t.pairs.HasCapacity(len(t.users.windows)+1) {
		return g
	}
	return groupKey{pair: g.pair}
}
