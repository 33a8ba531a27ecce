package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"

	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// The codes of results: anything but 0 is a failure.
const (
	codeOK = iota
	codeInvalid
	codeNotApplied
)

// app is posnet's ledger. The mempool and consensus call it concurrently.
type app struct {
	abci.BaseApplication
	verifier types.RecordVerifier
	winner   types.PublicKey // of all blocks: CometBFT has no lottery
	data     *store.Data

	mu       sync.Mutex
	verified map[types.Hash]bool // records in the mempool whose signatures were verified
	state    *ledger.State       // after the last block, which may not be committed yet
	changes  []ledger.Change     // by the last block
	applied  uint64              // records since the start of the program
	height   uint64              // of the last committed block
	grown    chan struct{}       // closed at the next commit
}

func openApp(dir string, g *genesis.Genesis, validator types.PublicKey) (*app, error) {
	data, err := store.Open(dir, store.Identity{Network: g.Network(), Validator: validator}, nil)
	if err != nil {
		return nil, err
	}
	a := &app{
		verifier: types.RecordVerifier{Network: g.Network(), Authority: g.Authority}, winner: g.Validators[0].Key, data: data,
		verified: map[types.Hash]bool{}, height: data.Store.Head(), grown: make(chan struct{}),
	}
	if a.height > 0 {
		a.state, err = ledger.Load(g, data.Store.State)
	} else if a.state, err = ledger.New(g); err == nil {
		err = data.Store.Commit(store.Commit{State: a.state.Entries()})
	}
	if err != nil {
		return nil, errors.Join(err, data.Close())
	}
	return a, nil
}

// verify decodes a transfer and verifies its signature, unless that was done before.
func (a *app) verify(tx []byte) (types.VerifiedRecord, error) {
	r, err := types.DecodeRecord(tx)
	if err != nil {
		return types.VerifiedRecord{}, err
	}
	a.mu.Lock()
	verified := a.verified[r.ID()]
	a.mu.Unlock()
	if verified {
		return types.AssumeRecordVerified(r), nil
	}
	records, errs := a.verifier.Verify([]*types.Record{r})
	if errs[0] != nil {
		return types.VerifiedRecord{}, errs[0]
	}
	a.mu.Lock()
	a.verified[r.ID()] = true
	a.mu.Unlock()
	return records[0], nil
}

func (a *app) verifyAll(txs [][]byte) ([]types.VerifiedRecord, error) {
	records := make([]types.VerifiedRecord, len(txs))
	for i, tx := range txs {
		var err error
		if records[i], err = a.verify(tx); err != nil {
			return nil, fmt.Errorf("transaction %d: %w", i, err)
		}
	}
	return records, nil
}

// newExecution starts the execution of a block. The caller holds the lock.
func (a *app) newExecution(height int64, at time.Time) *ledger.BlockExecution {
	return a.state.NewExecution(uint64(height), types.TimeOf(at), a.winner, a.winner)
}

func (a *app) Info(context.Context, *abci.InfoRequest) (*abci.InfoResponse, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	digest := a.state.Digest()
	return &abci.InfoResponse{LastBlockHeight: int64(a.height), LastBlockAppHash: digest[:]}, nil
}

func (a *app) InitChain(context.Context, *abci.InitChainRequest) (*abci.InitChainResponse, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	digest := a.state.Digest()
	return &abci.InitChainResponse{AppHash: digest[:]}, nil
}

func (a *app) CheckTx(_ context.Context, r *abci.CheckTxRequest) (*abci.CheckTxResponse, error) {
	if _, err := a.verify(r.Tx); err != nil {
		return &abci.CheckTxResponse{Code: codeInvalid, Log: err.Error()}, nil
	}
	return &abci.CheckTxResponse{Code: codeOK, GasWanted: 1}, nil
}

// PrepareProposal implements abci.Application. Gossip reorders transactions, so it sorts them
// by nonce. Those that still lack a predecessor stay in the mempool.
func (a *app) PrepareProposal(_ context.Context, r *abci.PrepareProposalRequest) (*abci.PrepareProposalResponse, error) {
	records, err := a.verifyAll(r.Txs)
	if err != nil {
		return nil, err
	}
	slices.SortStableFunc(records, func(x, y types.VerifiedRecord) int { return cmp.Compare(x.Record().Nonce, y.Record().Nonce) })
	a.mu.Lock()
	defer a.mu.Unlock()
	out, execution := &abci.PrepareProposalResponse{}, a.newExecution(r.Height, r.Time)
	for _, record := range records {
		if execution.Apply(record) == nil {
			out.Txs = append(out.Txs, record.Record().Raw())
		}
	}
	return out, nil
}

func (a *app) ProcessProposal(_ context.Context, r *abci.ProcessProposalRequest) (*abci.ProcessProposalResponse, error) {
	if _, err := a.verifyAll(r.Txs); err != nil {
		return &abci.ProcessProposalResponse{Status: abci.PROCESS_PROPOSAL_STATUS_REJECT}, nil
	}
	return &abci.ProcessProposalResponse{Status: abci.PROCESS_PROPOSAL_STATUS_ACCEPT}, nil
}

func (a *app) FinalizeBlock(_ context.Context, r *abci.FinalizeBlockRequest) (*abci.FinalizeBlockResponse, error) {
	records, err := a.verifyAll(r.Txs)
	if err != nil {
		return nil, err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	execution, results := a.newExecution(r.Height, r.Time), make([]*abci.ExecTxResult, len(records))
	for i, record := range records {
		delete(a.verified, record.Record().ID())
		results[i] = &abci.ExecTxResult{Code: codeNotApplied}
		if execution.Apply(record) == nil {
			results[i].Code = codeOK
			a.applied++
		}
	}
	delta, err := execution.Finalize(lottery.Output{})
	if err != nil {
		return nil, err
	}
	a.changes = a.state.Commit(delta)
	digest := a.state.Digest()
	return &abci.FinalizeBlockResponse{TxResults: results, AppHash: digest[:]}, nil
}

func (a *app) Commit(context.Context, *abci.CommitRequest) (*abci.CommitResponse, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if err := a.data.Store.Commit(store.Commit{Height: a.state.Height(), State: a.changes}); err != nil {
		return nil, err
	}
	a.height = a.state.Height()
	close(a.grown)
	a.grown = make(chan struct{})
	return &abci.CommitResponse{}, nil
}

func (a *app) close() error { return a.data.Close() }
