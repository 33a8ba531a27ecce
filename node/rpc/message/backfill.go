package message

// Backfill is how far a node has fetched the blocks below the snapshot from which it started.
type Backfill struct {
	// Active is true while the node lacks older blocks that it should keep, or their draws, and a connected peer offers
	// them. It is fetching them.
	Active bool `json:"active"`
	// Remaining is the number of these blocks. It also counts them while there is an obstacle.
	Remaining uint64 `json:"remaining,omitempty"`
	// Obstacle is why the node does not get the remaining blocks. Active is false meanwhile.
	Obstacle string `json:"obstacle,omitempty"`
	// ExecutedFrom is the height of the oldest block that is not backfilled. Older ones lack their events.
	ExecutedFrom uint64 `json:"executedFrom"`
	// DrawsFrom is the height of the oldest block that has its draw.
	DrawsFrom uint64 `json:"drawsFrom,omitempty"`
}

// IsActive reports whether the node is fetching older blocks. The receiver can be nil.
func (b *Backfill) IsActive() bool { return b != nil && b.Active }

// FirstExecutedHeight returns the height of the oldest block that the node has with its events.
func (s *Status) FirstExecutedHeight() uint64 {
	if s.Backfill == nil {
		return s.EarliestHeight
	}
	return max(s.EarliestHeight, s.Backfill.ExecutedFrom)
}

// FirstSeedHeight returns the height of the oldest block that the node has with its draw.
func (s *Status) FirstSeedHeight() uint64 {
	if s.Backfill == nil || s.Backfill.DrawsFrom == 0 {
		return s.FirstExecutedHeight()
	}
	return max(s.EarliestHeight, s.Backfill.DrawsFrom)
}
