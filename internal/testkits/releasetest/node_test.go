package releasetest

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/engine"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

func (f *fixture) openData(validator string) *store.Data {
	id := store.Identity{Network: f.status.NetworkID, Validator: f.keys(validator).Sign.Public()}

	data, err := store.Open(f.path(networkDir, validator, "data"), id, nil)
	f.must(err)
	f.Cleanup(func() { f.must(data.Close()) })

	return data
}

// The operator applies the encoded genesis to immutable objects.
func TestGenesisKeepsItsEncoding(t *testing.T) {
	kinds := []string{basicKind, dataKind, stakingKind, waitingKind, faultKind, archiveKind, editedKind, checkpointsKind, seededKind}

	forEachFixture(t, kinds, func(f *fixture) {
		if got := f.genesis.Encode(); !bytes.Equal(got, f.read(networkDir+"/genesis.json")) {
			f.Errorf("the genesis is encoded as %s", got)
		}
		if got := f.genesis.Network(); got != f.status.NetworkID {
			f.Errorf("the network id is %s, want %s", got, f.status.NetworkID)
		}
	})
}

func TestStoredRecordsCannotBeReplayed(t *testing.T) {
	forEachRelease(t, func(f *fixture) {
		c, err := chain.Open(f.genesis, f.openData("alice").Store)
		f.must(err)

		for _, block := range f.blocks.Blocks {
			for _, item := range block.Items {
				err := c.State().CheckRecord(item.Record, c.Head().Time)
				if err == nil || !strings.Contains(err.Error(), "was already") {
					f.Errorf("%s of block %d: %v", item.Type, block.Index, err)
				}
			}
		}
	})
}

// The signer starts at the last height, as if the release had been killed before it stored the block.
func TestDoubleSignStateIsKept(t *testing.T) {
	forEachRelease(t, func(f *fixture) {
		state := f.openData("alice").SignState
		s, err := signer.New(f.keys("alice").Sign, f.status.NetworkID, state, f.status.Height)
		f.must(err)

		lock := s.Lock()
		if state.Uncertain() || lock == nil || lock.Proposal.Block() != f.status.HeadHash || len(lock.Prevotes) == 0 {
			f.Fatalf("the lock is %+v, uncertain: %v", lock, state.Uncertain())
		}

		records, err := types.DecodeRecords(lock.Records)
		f.must(err)
		if want := f.blocks.Blocks[f.status.Height-1].Items[0]; len(records) != 1 || records[0].ID() != want.ID() {
			f.Errorf("the locked block has the records %v, want %v", records, want)
		}

		for _, kind := range []types.VoteKind{types.Prevote, types.Precommit} {
			conflicting := &types.Vote{Kind: kind, Height: f.status.Height, Round: lock.Precommit.Round}
			if _, err := s.Sign(conflicting, nil, nil); !errors.Is(err, signer.ErrRefused) {
				f.Errorf("a conflicting %v: %v", kind, err)
			}
		}
	})
}

func TestStateSync(t *testing.T) {
	forEachRelease(t, func(f *fixture) {
		ports := f.ports(2)
		aliceKeys := f.keys("alice")
		carolKeys := config.Keys{Sign: types.GenerateKey(), VRF: types.GenerateKey()}
		alice := config.Peer{Name: "alice", Key: aliceKeys.Sign.Public(), Address: ports.Address(0)}
		carol := config.Peer{Name: "carol", Key: carolKeys.Sign.Public(), Address: ports.Address(1)}

		source := f.openData("alice")
		f.startEngine(alice, carol, aliceKeys, source)
		await.NoError(f, "alice has pruned the first block", func() error {
			if source.Store.EarliestHeight() == 1 {
				return errors.New("it exists")
			}
			return nil
		})

		// A block after the snapshot is valid only on a state with the same digest.
		target := store.NewMemory()
		f.startEngine(carol, alice, carolKeys, target)
		await.NoError(f, "carol executes blocks", func() error {
			if head := target.Store.Head(); head <= max(f.status.Height, target.Store.FirstExecutedHeight()) {
				return fmt.Errorf("the height is %d", head)
			}
			return nil
		})
	})
}

// startEngine runs a node that creates empty blocks. It keeps fewer blocks than node.Start allows.
func (f *fixture) startEngine(self, peer config.Peer, keys config.Keys, data *store.Data) {
	file, err := config.Open(f.path(networkDir, "alice", "config.json"))
	f.must(err)

	c := file.Config()
	c.Name = self.Name
	c.Key = self.Key
	c.Peers = []config.Peer{peer}
	c.Builder.When = "true"
	c.Consensus.MinBlockInterval = config.Duration(20 * time.Millisecond)
	c.Consensus.ProposeTimeout = config.Duration(100 * time.Millisecond)
	c.Storage.KeepBlocks = 5

	logger := slog.New(slog.NewTextHandler(f.Output(), nil)).With("node", self.Name)
	links := &struct{ *p2p.Mesh }{}
	e, err := engine.New(engine.Options{
		Genesis: f.genesis, Config: c, Keys: keys, Data: data, Links: links,
		Logger: logger, Registry: prometheus.NewRegistry(),
	})
	f.must(err)

	links.Mesh, err = p2p.New(p2p.Config{
		Key: keys.Sign, Network: f.status.NetworkID, Name: self.Name, Listen: self.Address,
		Peers: []p2p.Peer{p2p.Peer(peer)}, Allowed: e.Allowed, Handler: e,
		Logger: logger, Metrics: prometheus.NewRegistry(),
	})
	f.must(err)

	e.Run()
	links.Start()
	f.Cleanup(links.Close)
	f.Cleanup(e.Close)
}
