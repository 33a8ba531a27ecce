package inprocess

import (
	"errors"
	"log/slog"
	"testing"

	"github.com/posnet/posnet/internal/testkits/topologytest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/store"
)

// PruneFirstBlock deletes block 1 from the data of a stopped node. A running one prunes only after a thousand blocks.
//
// The block is still within keepBlocks, so backfill would bring it back. To prevent that, the node gets a made-up change
// of the validators, by which that block has a set that no peer knows. Do not request proofs from this node.
func (v *Node) PruneFirstBlock() (err error) {
	id := store.Identity{Network: v.network.Genesis.Network(), Validator: v.keys.Sign.Public(), Name: v.Name}
	data, err := store.Open(v.Config.DataDir, id, slog.New(slog.DiscardHandler))
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, data.Close()) }()

	history := chain.NewHistory(data.Store)
	block, certificate, err := history.Block(1)
	if err != nil {
		return err
	}
	if _, err := history.Prune(1); err != nil {
		return err
	}

	block.Header.Validators[0] ^= 1
	change := blockmeta.EncodeCertifiedHeader(&block.Header, certificate.Encode())
	return data.Store.PutMeta(store.Change{Key: blockmeta.ValidatorSetChangeKey(1), Value: change})
}

// StartPruned starts a network whose nodes have all pruned block 1. Its design must suit MintUntil.
func StartPruned(t testing.TB, d *topologytest.Design) *Network {
	t.Helper()

	n := Start(t, d, 0)
	n.MintUntil(3)
	for _, v := range n.Nodes {
		v.Stop()
	}

	for _, v := range n.Nodes {
		if err := v.PruneFirstBlock(); err != nil {
			t.Fatalf("node %s: %v", v.Name, err)
		}
		v.Start()
	}
	n.AwaitConnected()

	return n
}
