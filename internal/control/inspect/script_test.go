package inspect_test

import (
	"context"
	"encoding/json"
	"time"

	"github.com/posnet/posnet/internal/control/inspect"
	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/internal/testkits/polltest"
	"github.com/posnet/posnet/node/types"
)

// script is a scripted network with its inspector.
type script struct {
	*polltest.Network
	inspector   inspect.Inspector
	broadcastTo []string
}

func newScript(height uint64) *script { return &script{Network: polltest.NewNetwork(height)} }

func (s *script) Broadcast(_ context.Context, nodes []*poll.Node, _ *types.Record) {
	for _, n := range nodes {
		s.broadcastTo = append(s.broadcastTo, n.Name)
	}
}

// noNewBlocks as LedgerOrders.Blocks means that a test runs, and has read all blocks.
const noNewBlocks = 1 << 40

// ledger makes a poll after a second, and carries out orders.
func (s *script) ledger(o nettest.LedgerOrders) nettest.Ledger {
	s.PollAfter(time.Second)

	return s.inspector.Ledger(context.Background(), s, s.Poller.View(), o)
}

// respondWith passes a result to the caller of Do through JSON, as a client does.
func respondWith(result, into any) error {
	text, err := json.Marshal(result)
	if err != nil {
		return err
	}

	return json.Unmarshal(text, into)
}
