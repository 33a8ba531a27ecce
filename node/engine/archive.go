package engine

import (
	"github.com/posnet/posnet/node/catchup/statesync"
	"github.com/posnet/posnet/node/health/archive"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
)

// checkArchive returns an error while this node is an archive that cannot get its next block.
func checkArchive(stateSync *statesync.Client) error {
	if from, to := stateSync.MissingBlocks(); to > 0 {
		return errdefs.Unavailable.Errorf("%s", archive.ExplainGap(from, to))
	}
	return nil
}

// addRetention adds to a status which blocks this node keeps.
func (e *Engine) addRetention(s *message.Status) {
	if s.KeepBlocks = e.options.Config.Storage.KeepBlocks; s.KeepBlocks > 0 {
		return
	}

	s.Archive = &message.ArchiveStatus{}
	if !s.Ready { // the fields must agree, even if the node was stranded just now
		_, s.Archive.MissingTo = e.stateSync.MissingBlocks()
	}
}
