package verify_test

import (
	"errors"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/internal/verify"
	"github.com/posnet/posnet/internal/verify/source"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// The report of a chain with all features counts its records, rounds, validator set changes and draws.
func TestDataDir(t *testing.T) {
	made := testchain.FeatureChain()
	dir := filepath.Join(t.TempDir(), "data")
	if err := made.WriteDataDir(dir); err != nil {
		t.Fatal(err)
	}
	r, err := tryVerifyDir(t, made, dir, nil)
	if err != nil || !r.Sound || !r.Complete || r.Chains[0].Blocks != testchain.FeatureChainBlocks {
		t.Fatal(r, err)
	}
	c := r.Chains[0]
	if c.HeadHash != made.Next.Head.Hash || c.State == nil || c.State.Digest != made.State.Digest() {
		t.Errorf("the verification ends at %+v, want %+v", c, made.Next.Head)
	}
	for _, kind := range []types.RecordType{types.Transfer, types.Reading, types.StakeChange, types.Entry, types.Leave} {
		if c.Records[kind.String()] == 0 {
			t.Errorf("the test chain has no %s record", kind)
		}
	}
	if c.LateRounds == 0 || c.Handovers < 3 {
		t.Errorf("later rounds %d, validator set changes %d", c.LateRounds, c.Handovers)
	}
	erin := false
	for _, p := range r.Fairness.Participants {
		erin = erin || p.Name == "erin"
	}
	if r.Fairness.Draws != testchain.FeatureChainBlocks || r.Fairness.Others.Won == 0 || !erin {
		t.Errorf("%d draws were audited, guests won %d, erin has a name: %v", r.Fairness.Draws, r.Fairness.Others.Won, erin)
	}
}

func TestRunKeepsTheOrderOfSources(t *testing.T) {
	made := testchain.FeatureChain()
	empty := t.TempDir()
	full := t.TempDir()

	data, err := store.Open(empty, store.Identity{Network: made.Genesis.Network()}, nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(data.Close(), made.WriteDataDir(full)); err != nil {
		t.Fatal(err)
	}

	var sources []source.Source
	for _, dir := range []string{empty, full} {
		s, err := source.OpenDataDir(dir)
		if err != nil {
			t.Fatal(err)
		}
		defer s.Close()
		sources = append(sources, s)
	}

	r, err := verify.Run(t.Context(), made.Genesis, sources, nil, nil)
	if err != nil || r.Chains[0].Source != full || sources[0].Label() != empty {
		t.Errorf("the first source is %s, the report %+v: %v", sources[0].Label(), r, err)
	}

	newer := *made.Genesis
	newer.ProtocolVersion = 99
	if _, err := verify.Run(t.Context(), &newer, sources, nil, nil); !errors.Is(err, genesis.ErrProtocolVersion) {
		t.Errorf("an unknown protocol version: %v", err)
	}
}
