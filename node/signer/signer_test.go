package signer

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

var (
	testNetwork = types.SumHash([]byte("network"))
	testKey     = types.NewPrivateKey([32]byte{1})
	otherKey    = types.NewPrivateKey([32]byte{2})
)

func newSigner(t testing.TB, state store.SignState, height uint64) *Signer {
	t.Helper()
	s, err := New(testKey, testNetwork, state, height)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func testProposal(height uint64, round uint32, text string) *types.Proposal {
	ids := []types.Hash{types.SumHash([]byte(text))}
	return &types.Proposal{
		Height: height, Round: round, ValidRound: types.NoRound, RecordIDs: ids, Validator: testKey.Public(),
		Header: types.Header{Network: testNetwork, Height: height, Round: round, Records: 1, RecordsRoot: types.MerkleRoot(ids)},
	}
}

// unsignedVote is a vote to sign, with the lock of a precommit for a block.
type unsignedVote struct {
	types.Vote
	Lock *consensus.Lock
}

func precommit(p *types.Proposal, round uint32) unsignedVote {
	prevote := &types.Vote{Kind: types.Prevote, Height: p.Height, Round: round, Block: p.Block(), Validator: otherKey.Public()}
	return unsignedVote{
		types.Vote{Kind: types.Precommit, Height: p.Height, Round: round, Block: p.Block()},
		&consensus.Lock{Proposal: p, Prevotes: []*types.Vote{prevote}},
	}
}

func nilVote(kind types.VoteKind, height uint64, round uint32) unsignedVote {
	return unsignedVote{Vote: types.Vote{Kind: kind, Height: height, Round: round}}
}

// signVote signs a copy of a vote.
func signVote(s *Signer, v unsignedVote, records []byte) (*types.Vote, error) {
	signed, err := s.Sign(&v.Vote, v.Lock, records)
	if err != nil {
		return nil, err
	}
	return signed.(*types.Vote), nil
}

func signProposal(s *Signer, p *types.Proposal) (*types.Proposal, error) {
	signed, err := s.Sign(p, nil, nil)
	if err != nil {
		return nil, err
	}
	return signed.(*types.Proposal), nil
}

func mustVote(t testing.TB, s *Signer, v unsignedVote) *types.Vote {
	t.Helper()
	signed, err := signVote(s, v, []byte("records"))
	if err != nil {
		t.Fatal(err)
	}
	if !types.VerifySignature(signed.Validator, signed.SignBytes(testNetwork), signed.Signature) {
		t.Fatalf("invalid signature of %+v", signed)
	}
	return signed
}

// For the last step, the stored message is returned again and any other is rejected.
func TestSameStepReturnsStoredMessage(t *testing.T) {
	state := store.NewMemory().SignState
	s := newSigner(t, state, 5)
	again := func(name string, first []byte, sign func(s *Signer, other bool) ([]byte, error)) {
		t.Helper()
		for _, s := range []*Signer{s, newSigner(t, state, 5)} {
			if raw, err := sign(s, false); err != nil || !bytes.Equal(raw, first) {
				t.Errorf("%s: other bytes, %v", name, err)
			}
			if _, err := sign(s, true); !errors.Is(err, ErrRefused) {
				t.Errorf("%s: another message: %v", name, err)
			}
		}
	}
	p, err := signProposal(s, testProposal(5, 1, "a"))
	if err != nil || !types.VerifySignature(p.Validator, p.SignBytes(testNetwork), p.Signature) {
		t.Fatal(err)
	}
	again("proposal", p.Encode(), func(s *Signer, other bool) ([]byte, error) {
		text := "a"
		if other {
			text = "b"
		}
		p, err := signProposal(s, testProposal(5, 1, text))
		if err != nil {
			return nil, err
		}
		return p.Encode(), nil
	})
	for _, a := range []unsignedVote{nilVote(types.Prevote, 5, 1), nilVote(types.Precommit, 5, 1), precommit(testProposal(5, 2, "a"), 2)} {
		first := mustVote(t, s, a).Encode()
		again(fmt.Sprint(a.Kind, a.Round), first, func(s *Signer, other bool) ([]byte, error) {
			b := a
			if other && a.Lock == nil {
				b = precommit(testProposal(5, 2, "b"), a.Round)
				b.Kind = a.Kind
			} else if other {
				b = nilVote(a.Kind, 5, a.Round)
			}
			v, err := signVote(s, b, []byte("records"))
			if err != nil {
				return nil, err
			}
			return v.Encode(), nil
		})
	}
}

// A signer signs only at the height after the newest synced block.
func TestSignsOnlyAtCurrentHeight(t *testing.T) {
	s := newSigner(t, store.NewMemory().SignState, 5)
	for _, height := range []uint64{4, 6} {
		if _, err := signVote(s, nilVote(types.Prevote, height, 0), nil); !errors.Is(err, ErrRefused) {
			t.Errorf("vote at height %d: %v", height, err)
		}
		if _, err := signProposal(s, testProposal(height, 0, "a")); !errors.Is(err, ErrRefused) {
			t.Errorf("proposal at height %d: %v", height, err)
		}
	}
	s.Advance(6)
	mustVote(t, s, nilVote(types.Prevote, 6, 0))
}

// Votes for nil in later rounds do not overwrite the lock.
func TestNilVotesPreserveLock(t *testing.T) {
	state := store.NewMemory().SignState
	s := newSigner(t, state, 5)
	p := testProposal(5, 0, "a")
	mustVote(t, s, precommit(p, 0))
	for round := range uint32(50) {
		mustVote(t, s, nilVote(types.Prevote, 5, round+1))
		mustVote(t, s, nilVote(types.Precommit, 5, round+1))
	}
	s = newSigner(t, state, 5)
	lock := s.Lock()
	if lock == nil || lock.Proposal.Block() != p.Block() || string(lock.Records) != "records" {
		t.Fatalf("the lock is %+v", lock)
	}
	if got := restoredEvents(s); got != "precommit 0, proposal 0, prevote 0, prevote 50, precommit 50" {
		t.Errorf("restored: %s", got)
	}
	s.Advance(6)
	if s.Lock() != nil || restoredEvents(s) != "" || s.HighestSignedHeight() != 5 {
		t.Errorf("after the height: %+v, %s", s.Lock(), restoredEvents(s))
	}
}

// After a restart, the consensus core has the lock and its block.
func TestCoreRestoresLock(t *testing.T) {
	set, err := types.NewValidatorSet([]types.Validator{
		{Name: "self", Key: testKey.Public(), VRFKey: types.PublicKey{1}, Stake: 1},
		{Name: "other", Key: otherKey.Public(), VRFKey: types.PublicKey{2}, Stake: 3},
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, rounds := range []struct{ proposed, locked uint32 }{{0, 0}, {16, 16}, {17, 17}, {500, 500}, {100, 500}} {
		p := testProposal(5, rounds.proposed, "a")
		p.Validator, p.Header.Validators = otherKey.Public(), set.Hash()
		p.Header.Winner, p.Header.Proposer = otherKey.Public(), otherKey.Public()
		state := store.NewMemory().SignState
		mustVote(t, newSigner(t, state, 5), precommit(p, rounds.locked))

		core := consensus.New(testKey.Public(), time.Second)
		core.Step(consensus.NewHeight{Height: 5, Validators: set, Schedule: fixedSchedule{}, Restored: newSigner(t, state, 5).Restored()})
		// The valid round is set only if the core has the block.
		if v := core.Status(); v.Locked != p.Block() || v.LockedRound != int64(rounds.locked) || v.ValidRound != int64(rounds.locked) {
			t.Errorf("proposed in round %d, locked in round %d: status %+v", rounds.proposed, rounds.locked, v)
		}
	}
}

// fixedSchedule alternates between two proposers.
type fixedSchedule struct{}

func (fixedSchedule) Len() int { return 1 }
func (fixedSchedule) At(int) consensus.Slot {
	return consensus.Slot{Winner: otherKey.Public(), Proposer: otherKey.Public()}
}

// restoredEvents formats the restored messages with their rounds.
func restoredEvents(s *Signer) string {
	var out []string
	for _, message := range s.Restored() {
		switch m := message.(type) {
		case *types.Proposal:
			out = append(out, fmt.Sprint("proposal ", m.Round))
		case *types.Vote:
			out = append(out, fmt.Sprint(m.Kind, " ", m.Round))
		}
	}
	return strings.Join(out, ", ")
}

// If the newest blocks are missing, the signer refuses to sign until they are restored.
func TestChainBehindSignState(t *testing.T) {
	state := store.NewMemory().SignState
	mustVote(t, newSigner(t, state, 7), nilVote(types.Prevote, 7, 3))
	s := newSigner(t, state, 5)
	if s.HighestSignedHeight() != 7 || restoredEvents(s) != "" {
		t.Errorf("highest %d, restored %q", s.HighestSignedHeight(), restoredEvents(s))
	}
	for height := uint64(5); height < 7; height++ {
		if _, err := signVote(s, nilVote(types.Prevote, height, 9), nil); !errors.Is(err, ErrRefused) {
			t.Errorf("height %d: %v", height, err)
		}
		s.Advance(height + 1)
	}
	if got := restoredEvents(s); got != "prevote 3" {
		t.Errorf("restored: %s", got)
	}
}

// failingSignState fails after a number of writes.
type failingSignState struct {
	store.SignState
	writesLeft int
}

var errDisk = errors.New("no space left on device")

func (f *failingSignState) Save(value store.SignValue, data []byte) error {
	if f.writesLeft--; f.writesLeft < 0 {
		return errDisk
	}
	return f.SignState.Save(value, data)
}

func TestFailedWriteSignsNothing(t *testing.T) {
	s := newSigner(t, &failingSignState{store.NewMemory().SignState, 1}, 5)
	mustVote(t, s, nilVote(types.Prevote, 5, 0))
	for range 2 { // a failed write does not count as signed
		if v, err := signVote(s, nilVote(types.Precommit, 5, 0), nil); v != nil || !errors.Is(err, errDisk) || errors.Is(err, ErrRefused) {
			t.Errorf("vote %v, %v", v, err)
		}
	}
	if p, err := signProposal(s, testProposal(5, 1, "a")); p != nil || !errors.Is(err, errDisk) {
		t.Errorf("proposal: %v", err)
	}
}

// TestNoConflictingSignatures requests random messages with random restarts and compares them with
// all messages signed before.
func TestNoConflictingSignatures(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		state, height := store.NewMemory().SignState, uint64(1)
		s := newSigner(t, state, height)
		type place struct {
			height uint64
			round  uint32
			step   int
		}
		signed, last := map[place]string{}, place{}
		later := func(a, b place) bool {
			return slices.Compare([]int{int(a.height), int(a.round), a.step}, []int{int(b.height), int(b.round), b.step}) > 0
		}
		check := func(at place, what string, err error) {
			before, again := signed[at]
			switch {
			case err == nil && again && before != what:
				rt.Fatalf("%+v: signed %s and %s", at, before, what)
			case err == nil && later(last, at):
				rt.Fatalf("%+v: signed after %+v", at, last)
			case err != nil && at.height == height && (later(at, last) || again && at == last && before == what):
				rt.Fatalf("%+v: refused: %v", at, err)
			case err == nil:
				signed[at], last = what, at
			}
		}
		rt.Repeat(map[string]func(*rapid.T){
			"sign": func(rt *rapid.T) {
				at := place{rapid.Uint64Range(max(height, 2)-1, height+1).Draw(rt, "height"), rapid.Uint32Range(0, 2).Draw(rt, "round"), rapid.IntRange(1, 3).Draw(rt, "step")}
				p := testProposal(at.height, at.round, rapid.SampledFrom([]string{"a", "b"}).Draw(rt, "block"))
				a, err := precommit(p, at.round), error(nil)
				null := rapid.Bool().Draw(rt, "nil")
				switch at.step {
				case 1:
					_, err = signProposal(s, p)
				case 2:
					a.Kind, a.Lock = types.Prevote, nil
					fallthrough
				default:
					if null {
						a.Block, a.Lock = types.Hash{}, nil
					}
					_, err = signVote(s, a, nil)
				}
				what := a.Block.String()
				check(at, what, err)
			},
			"commit": func(*rapid.T) {
				height++
				s.Advance(height)
			},
			"restart": func(*rapid.T) { s = newSigner(t, state, height) },
		})
	})
}

// FuzzStoredValue decodes arbitrary stored values. Each value must have exactly one encoding.
func FuzzStoredValue(f *testing.F) {
	p := testProposal(7, 3, "p")
	s := newSigner(f, store.NewMemory().SignState, 7)
	if _, err := signProposal(s, p); err != nil {
		f.Fatal(err)
	}
	mustVote(f, s, precommit(p, 3))
	f.Add(uint8(store.LastProposal), p.Encode())
	f.Add(uint8(store.LastLock), s.lock.encode())
	f.Add(uint8(store.LastVotes), encodeVotes(&types.Vote{Kind: types.Prevote, Height: 7}, nil, Floor{}))
	f.Add(uint8(store.LastVotes), encodeVotes(nil, &types.Vote{Kind: types.Precommit, Height: 7}, Floor{Height: 8, Round: 2}))
	f.Fuzz(func(t *testing.T, which uint8, raw []byte) {
		value := store.SignValue(which % 3)
		state := store.NewMemory().SignState
		if err := state.Save(value, raw); err != nil {
			t.Skip(err)
		}
		var s *Signer
		var err error
		fuzzcheck.CheckMemory(t, len(raw), func() { s, err = New(testKey, testNetwork, state, 0) })
		fuzzcheck.CheckError(t, err)
		if err != nil || len(raw) == 0 {
			return
		}
		again := map[store.SignValue]func() []byte{
			store.LastProposal: func() []byte { return s.proposal.Encode() },
			store.LastVotes:    func() []byte { return encodeVotes(s.prevote, s.precommit, s.floor) },
			store.LastLock:     func() []byte { return s.lock.encode() },
		}[value]()
		if !bytes.Equal(again, raw) {
			t.Errorf("%x has the same meaning as %x", raw, again)
		}
	})
}
