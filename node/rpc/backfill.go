package rpc

import (
	"fmt"

	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
)

// explainBackfill asks a client to try again if its request has failed for something that backfill brings. The status is
// 429, because the retrying clients keep their connection for that. They close it after a 503.
//
// A search by id or hash keeps its 404: the node cannot know whether an older block has the match. Clients also rely on
// that status to send a record again.
func (s *Server) explainBackfill(err error) error {
	missing, isMissing := errdefs.FindMissing(err)
	if !isMissing || !s.backend.WillHave(missing.Height, missing.IsDraw) {
		return err
	}
	if errdefs.KindOf(err) == errdefs.NotFound {
		return fmt.Errorf("%w: try again when this node has fetched its older blocks", err)
	}

	subject := "block"
	if missing.IsDraw {
		subject = "the draw of block"
	}
	const format = "This node is still fetching %s %d from its peers: try again, or use another node"
	return message.Errorf(message.StatusTooManyRequests, format, subject, missing.Height).WithReason(message.ReasonBackfilling)
}

// withBackfill marks an index as building if backfill will extend it.
func (s *Server) withBackfill(index message.IndexStatus) message.IndexStatus {
	if !index.Building && index.From > 1 {
		index.Building = s.backend.WillHave(index.From-1, false)
	}

	return index
}
