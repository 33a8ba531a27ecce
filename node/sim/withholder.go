package sim

import "github.com/posnet/posnet/node/p2p"

// Withholder proposes blocks whose records only it has. It sends records and blocks to the
// nodes from a number on.
type Withholder struct {
	honest
	From int
}

func (a Withholder) handleSend(n *node, to int, message any) bool {
	if raw, ok := message.(rawMessage); ok {
		switch raw.kind {
		case p2p.KindRecords, p2p.KindRecordsResponse, p2p.KindBlocksResponse, p2p.KindSnapshotResponse:
			return to < a.From // this includes everyone
		}
	}
	return false
}
