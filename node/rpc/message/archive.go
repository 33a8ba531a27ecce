package message

// ArchiveStatus is the state of a node that keeps all blocks.
type ArchiveStatus struct {
	// MissingTo is 0 unless the node is stranded. Then no connected peer has the blocks above the node's height up to
	// this one. The node waits for them, because a state sync would delete its own blocks.
	MissingTo uint64 `json:"missingTo,omitempty"`
}

// IsStranded reports whether the node waits for blocks that its peers have pruned. The receiver can be nil.
func (a *ArchiveStatus) IsStranded() bool { return a != nil && a.MissingTo > 0 }
