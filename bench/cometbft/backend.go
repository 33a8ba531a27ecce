package main

import (
	"context"
	"errors"

	"github.com/cometbft/cometbft/crypto/ed25519"
	"github.com/cometbft/cometbft/mempool"
	"github.com/cometbft/cometbft/node"
	cmttypes "github.com/cometbft/cometbft/types"

	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// backend handles the requests of package loadgen and of the benchmarks. Other requests
// panic.
type backend struct {
	rpc.Backend
	name       string
	network    types.Hash
	node       *node.Node
	app        *app
	validators map[string]types.PublicKey // by CometBFT's address
}

func newBackend(name string, g *genesis.Genesis, n *node.Node, a *app) *backend {
	b := &backend{name: name, network: g.Network(), node: n, app: a, validators: map[string]types.PublicKey{}}
	for _, v := range g.Validators {
		b.validators[string(ed25519.PubKey(v.Key[:]).Address())] = v.Key
	}
	return b
}

func (b *backend) Busy() error { return nil }

// Submit adds records to the mempool, which verifies them before it returns.
func (b *backend) Submit(records []*types.Record) (<-chan error, error) {
	for _, r := range records {
		result, err := b.node.Mempool().CheckTx(r.Raw(), "")
		switch {
		case errors.Is(err, mempool.ErrTxInCache):
		case err != nil:
			return nil, message.Errorf(message.StatusTooManyRequests, "%v", err)
		case result.Response.GetCheckTx().Code != codeOK:
			return nil, message.Errorf(message.StatusBadRequest, "%s", result.Response.GetCheckTx().Log)
		}
	}
	return nil, nil
}

func (b *backend) Head() uint64 {
	b.app.mu.Lock()
	defer b.app.mu.Unlock()
	return b.app.height
}

func (b *backend) EarliestHeight() uint64 { return 1 }

func (b *backend) Name(types.PublicKey) string { return "" }

func (b *backend) PoolSize() message.PoolSize {
	return message.PoolSize{Records: b.node.Mempool().Size(), Bytes: int(b.node.Mempool().SizeBytes())}
}

func (b *backend) WaitBlock(ctx context.Context, height uint64) error {
	for {
		b.app.mu.Lock()
		head, grown := b.app.height, b.app.grown
		b.app.mu.Unlock()
		if head >= height {
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-grown:
		}
	}
}

// header returns a header whose hash depends on that of CometBFT's block.
func header(m *cmttypes.BlockMeta) types.Header {
	return types.Header{Height: uint64(m.Header.Height), Time: types.TimeOf(m.Header.Time), RecordsRoot: types.Hash(m.BlockID.Hash), Records: uint32(m.NumTxs)}
}

// Winners returns only the number of records in each block, by which the server chooses the slot of a request.
func (b *backend) Winners(_ context.Context, height uint64, limit int) ([]message.Winner, error) {
	out := []message.Winner{}
	for ; height > 0 && len(out) < limit; height-- {
		meta := b.node.BlockStore().LoadBlockMeta(int64(height))
		if meta == nil {
			break
		}
		out = append(out, message.Winner{Height: height, Records: uint32(meta.NumTxs)})
	}
	return out, nil
}

// Block returns a block, and as its certificate the precommits that this node saw.
func (b *backend) Block(_ context.Context, height uint64) (*types.Block, *types.Certificate, error) {
	block, meta := b.node.BlockStore().LoadBlock(int64(height))
	if block == nil {
		return nil, nil, message.Errorf(message.StatusNotFound, "there is no block of height %d", height)
	}
	out := &types.Block{Header: header(meta)}
	for _, tx := range block.Txs {
		r, err := types.DecodeRecord(tx)
		if err != nil {
			return nil, nil, err
		}
		out.Records = append(out.Records, r)
	}
	c := &types.Certificate{Height: height, Block: out.Header.Hash()}
	if seen := b.node.BlockStore().LoadSeenCommit(int64(height)); seen != nil {
		for _, s := range seen.Signatures {
			if s.BlockIDFlag != cmttypes.BlockIDFlagAbsent {
				c.Signatures = append(c.Signatures, types.CertificateSignature{Validator: b.validators[string(s.ValidatorAddress)]})
			}
		}
	}
	return out, c, nil
}

func (b *backend) Status(context.Context) (message.Status, error) {
	b.app.mu.Lock()
	height, records := b.app.height, b.app.applied
	b.app.mu.Unlock()
	s := message.Status{
		Name: b.name, NetworkID: b.network, Height: height, Totals: message.Totals{Records: records},
		Peers: b.node.Switch().Peers().Size(), Voting: true, Ready: !b.node.ConsensusReactor().WaitSync(),
	}
	if !s.Ready {
		s.NotReadyReason = "the node synchronizes blocks"
	}
	if meta := b.node.BlockStore().LoadBlockMeta(int64(height)); meta != nil {
		at := header(meta)
		s.HeadHash = at.Hash()
	}
	return s, nil
}

func (b *backend) Balance(_ context.Context, one types.Account) (message.Balance, error) {
	b.app.mu.Lock()
	defer b.app.mu.Unlock()
	a := b.app.state.Account(one)
	return message.Balance{Account: one, Balance: a.Balance, Nonce: a.Nonce, PendingNonce: a.Nonce, Head: b.app.height}, nil
}
