package chain

import "slices"

// mayPrune reports whether the earliest block may be deleted. See History.Prune for the arguments.
func mayPrune(earliest, latest, keepBlocks uint64, neededFrom []uint64) bool {
	isArchive := keepBlocks == 0
	stored := latest + 1 - earliest
	isNeeded := slices.ContainsFunc(neededFrom, func(from uint64) bool { return earliest >= from })

	return !isArchive && stored > keepBlocks && !isNeeded
}
