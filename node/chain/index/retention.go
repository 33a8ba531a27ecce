package index

// isSegmentPruned reports whether the chain has pruned all blocks of a segment that ends at the height last. The index
// would not notice a segment that was deleted too early: the history of an account would lack its records.
func isSegmentPruned(last, earliest uint64) bool {
	hasPruned := earliest > 1
	return hasPruned && last < earliest
}
