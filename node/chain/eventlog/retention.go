package eventlog

import "github.com/posnet/posnet/node/store"

// orphanDeletions returns the changes that delete the chunks below the earliest block, with their postings. A node that
// has pruned a block cannot derive any events again.
func orphanDeletions(chunks []store.Change, earliest uint64) (deletions []store.Change, err error) {
	for _, entry := range chunks {
		id, err := idOf(chunkPrefix, entry.Key)
		if err != nil {
			return nil, err
		}
		if id.position(0).height() >= earliest {
			break // the chunks are sorted by height
		}

		changes, err := chunkDeletions(id, entry.Value)
		if err != nil {
			return nil, err
		}
		deletions = append(deletions, changes...)
	}

	return deletions, nil
}
