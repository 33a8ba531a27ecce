package engine

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// overlayStore replaces the value of one auxiliary key.
type overlayStore struct {
	store.Store
	key, value []byte
}

func (s *overlayStore) Meta(key []byte) ([]byte, bool, error) {
	if string(key) == string(s.key) {
		return s.value, true, nil
	}
	return s.Store.Meta(key)
}

func (s *overlayStore) MetaRange(prefix, from []byte, limit int) ([]store.Change, error) {
	list, err := s.Store.MetaRange(prefix, from, limit)
	if strings.HasPrefix(string(s.key), string(prefix)) {
		list = append(list, store.Change{Key: s.key, Value: s.value})
	}
	return list, err
}

// fullDiskStore is on a disk with room for a limited number of writes.
type fullDiskStore struct {
	store.Store
	writesLeft int
}

func (s *fullDiskStore) Commit(heights ...store.Commit) error {
	if s.writesLeft--; s.writesLeft < 0 {
		return errDiskFull
	}
	return s.Store.Commit(heights...)
}

func (s *fullDiskStore) PutMeta(aux ...store.Change) error {
	if s.writesLeft--; s.writesLeft < 0 {
		return errDiskFull
	}
	return s.Store.PutMeta(aux...)
}

// A node whose disk fails stops with an error and signs nothing more. The other nodes continue.
func TestDiskFull(t *testing.T) {
	for name, fail := range map[string]func(d *store.Data){
		"store":             func(d *store.Data) { d.Store = &fullDiskStore{d.Store, 3} },
		"double-sign state": func(d *store.Data) { d.SignState = &failingSignState{d.SignState, 5} },
	} {
		t.Run(name, func(t *testing.T) {
			runSynctest(t, func(t *testing.T) {
				w := prepareTestCluster(t, []uint64{25, 25, 25, 25}, nil)
				fail(w.nodes[3].data)
				for i := range w.nodes {
					w.start(i)
				}
				w.commitBlocks(4, 0, 1, 2)
				n := w.nodes[3]
				<-n.Failed()
				if err := n.Err(); !errors.Is(err, errDiskFull) || len(err.Error()) < len(errDiskFull.Error())+10 {
					t.Errorf("it died of %v", err)
				}
				if n.Ready() == nil {
					t.Error("a dead node is ready")
				}
				if b, err := n.Balance(t.Context(), openAccount(t, 1)); err == nil {
					t.Errorf("a failed node, whose chain may be ahead of its disk, returned the balance of block %d", b.Head)
				}
				r := &types.Record{Type: types.Transfer, Sender: types.Genesis, Receiver: openAccount(t, 1), Amount: 1}
				if err := n.Merge(t.Context(), []*types.Record{r}); err == nil {
					t.Error("a dead node takes records")
				}
				votes := n.links.count(p2p.KindVote)
				w.commitBlocks(5, 0, 1, 2)
				if now := n.links.count(p2p.KindVote); now != votes {
					t.Errorf("a dead node sent %d votes", now-votes)
				}
			})
		})
	}
}

// Actions of a step are not executed after the disk has failed.
func TestNoCommitAfterDiskFailure(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := prepareTestCluster(t, []uint64{1}, nil)
		n := w.nodes[0]
		n.data.SignState = &failingSignState{n.data.SignState, 0}
		w.start(0)
		r := &types.Record{Type: types.Transfer, Sender: types.Genesis, Receiver: openAccount(t, 1), Amount: 1}
		if err := n.Merge(t.Context(), []*types.Record{r}); err != nil && !errors.Is(err, errdefs.ErrStopping) { // the node may stop before it responds
			t.Fatal(err)
		}
		<-n.Failed()
		advanceTime(time.Minute)
		if n.Head() != 0 || n.data.Store.Head() != 0 {
			t.Error("a block was committed with a double-sign state that cannot be written")
		}
	})
}

// A stopped node executes no further actions of the consensus core.
func TestFailedNodeSignsNothing(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := prepareTestCluster(t, []uint64{1}, withRule("pool.size >= 0"))
		n := w.nodes[0]
		if err := n.newEngine(); err != nil {
			t.Fatal(err)
		}
		n.voting.Check()
		n.fail(errDiskFull)
		n.step(n.newHeightEvent())
		n.step(consensus.CandidateReady{Ready: true})
		for _, value := range []store.SignValue{store.LastProposal, store.LastVotes} {
			if signed, err := n.data.SignState.Load(value); err != nil || len(signed) > 0 {
				t.Errorf("it signed something: %x, error %v", signed, err)
			}
		}
		n.Engine = nil
	})
}
