package ledger

import (
	"errors"
	"testing"

	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/types"
)

// newStateWithGuest returns a state at height 2 with a guest hosted by alice.
func newStateWithGuest(t *testing.T) *State {
	s := newTestState(t, newGenesis())
	commitBlock(t, s, entry(eve, alice, 10, 70, 0))
	commitBlock(t, s)
	return s
}

func TestFinalizeWinner(t *testing.T) {
	for _, c := range []struct {
		name             string
		height           uint64
		winner, proposer int
		records          []types.VerifiedRecord
		want             string
	}{
		{"validator", 3, bob, bob, nil, ""},
		{"guest", 3, eve, alice, []types.VerifiedRecord{reading(keyed(eve), 80, 1)}, ""},
		{"guest that leaves in the same block", 3, eve, alice, []types.VerifiedRecord{leave(eve, 1), reading(keyed(eve), 80, 2)}, ""},
		{"guest with an updated reading", 3, eve, alice, []types.VerifiedRecord{entry(eve, alice, 10, 90, 1), reading(keyed(eve), 90, 2)}, ""},
		{"not in the draw", 3, carol, carol, nil, "the winner 0000000b of the block at height 3 is not in the draw"},
		{"another proposer", 3, bob, alice, nil, "the block at height 3 was proposed by 00000001: for winner 00000002 the proposer must be 00000002"},
		{"guest as proposer", 3, eve, eve, nil, "the block at height 3 was proposed by 00000033: for winner 00000033 the proposer must be 00000001"},
		{"guest without a reading", 3, eve, alice, nil, "the block at height 3 was won by guest 00000033 but does not contain its reading"},
		{"another height", 4, bob, bob, nil, "ledger: cannot execute block 4 on the state of height 2: the next block is 3"},
	} {
		t.Run(c.name, func(t *testing.T) {
			exec := newStateWithGuest(t).NewExecution(c.height, 5, key(c.winner), key(c.proposer))
			for _, r := range c.records {
				if err := exec.Apply(r); err != nil {
					t.Fatal(err)
				}
			}
			_, err := exec.Finalize(output(3))
			wantError(t, err, c.want)
		})
	}
}

func TestGuestReadings(t *testing.T) {
	s := newStateWithGuest(t)
	exec := s.NewExecution(3, 5, key(eve), key(alice))
	wantError(t, exec.Apply(reading(keyed(eve), 80, 1)), "")
	wantError(t, exec.Apply(reading(keyed(eve), 80, 2)), "author is the winner, whose reading is already in the block")
	wantError(t, exec.Apply(entry(eve, alice, 10, 90, 2)), "")
	d, err := exec.Finalize(output(3))
	if err != nil {
		t.Fatal(err)
	}
	s.Commit(d)
	if g, _ := s.Guest(key(eve)); !g.ReadingPending || g.BPM != 90 {
		t.Errorf("an update after the winner's reading is lost: %+v", g)
	}
	commitWonBlock(t, s, eve, alice, reading(keyed(eve), 90, 3))
	exec = s.NewExecution(5, 5, key(eve), key(alice))
	wantError(t, exec.Apply(reading(keyed(eve), 90, 4)), "author is a guest without a pending reading")
	commitWonBlock(t, s, eve, alice, entry(eve, alice, 10, 95, 4), reading(keyed(eve), 95, 5)) // updated in the same block
	if g, _ := s.Guest(key(eve)); g.ReadingPending {
		t.Error("the reading is still pending after the block that contains it")
	}
}

func TestReward(t *testing.T) {
	g := newGenesis()
	s := newTestState(t, g)
	exec := s.NewExecution(1, 5, key(bob), key(bob))
	d, err := exec.Finalize(output(1))
	if err != nil {
		t.Fatal(err)
	}
	s.Commit(d)
	if got := s.Account(keyed(bob)); got.Balance != 1 || s.Minted() != 51 {
		t.Errorf("the winner has %d, supply %d; want 1, 51", got.Balance, s.Minted())
	}
	g.Params.BlockReward = types.MaxAmount - 49 // one more than can be minted
	s = newTestState(t, g)
	d, err = s.NewExecution(1, 5, key(bob), key(bob)).Finalize(output(1))
	if err != nil {
		t.Fatal(err)
	}
	s.Commit(d)
	if got := s.Account(keyed(bob)); got.Balance != 0 || s.Minted() != 50 {
		t.Errorf("the winner has %d, supply %d; want 0, 50", got.Balance, s.Minted())
	}
}

func TestSeed(t *testing.T) {
	g := newGenesis()
	s := newTestState(t, g)
	want := lottery.GenesisSeed(g.Nonce, []types.PublicKey{vrfKey(bob), vrfKey(alice)})
	if s.Seed() != want {
		t.Errorf("the seed of height 1 is %x, want %x", s.Seed(), want)
	}
	commitBlock(t, s)
	if want = lottery.NextSeed(want, 1, output(1)); s.Seed() != want {
		t.Errorf("the seed of height 2 is %x, want %x", s.Seed(), want)
	}
}

// TestFinalizeAndCommitOnlyOnce checks that a finalized execution returns errors and that
// committing a delta twice panics.
func TestFinalizeAndCommitOnlyOnce(t *testing.T) {
	s := newTestState(t, newGenesis())
	rival := s.NewExecution(1, 5, key(bob), key(bob))
	exec := s.NewExecution(1, 5, key(bob), key(bob))
	d, err := exec.Finalize(output(1))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := exec.Finalize(output(1)); !errors.Is(err, errFinalized) {
		t.Errorf("a second Finalize returns %v", err)
	}
	if err := exec.Apply(mint(open(dave), 1, 1)); !errors.Is(err, errFinalized) {
		t.Errorf("Apply after Finalize returns %v", err)
	}
	s.Commit(d)
	wantError(t, rival.Apply(mint(open(dave), 1, 1)), "ledger: cannot execute block 1 on the state of height 1: the next block is 2")
	_, err = rival.Finalize(output(1))
	wantError(t, err, "ledger: cannot execute block 1 on the state of height 1: the next block is 2")
	defer func() {
		if recover() == nil {
			t.Error("a delta was committed twice")
		}
	}()
	s.Commit(d)
}

func TestNewRejectsInvalidGenesis(t *testing.T) {
	g := newGenesis()
	g.Validators[1].VRFKey = types.PublicKey{1}
	_, err := New(g)
	wantError(t, err, "genesis: validator bob: vrfKey is not a valid ed25519 public key: it must be the canonical encoding of a curve point that is not of small order")
	g.Validators = []genesis.Validator{}
	_, err = New(g)
	wantError(t, err, "genesis: validators: 0 validators: a network must have 1 to 100")
}

func TestRewardCanReachTheMaximumSupply(t *testing.T) {
	g := newGenesis()
	g.Params.BlockReward = types.MaxAmount - 50
	s := newTestState(t, g)
	commitBlock(t, s)

	if s.Minted() != types.MaxAmount {
		t.Errorf("the supply is %d, want the maximum", s.Minted())
	}
}

func TestDeltaHasTheAccountsBeforeItsBlock(t *testing.T) {
	exec := newTestState(t, newGenesis()).NewExecution(1, 5, key(alice), key(alice))
	wantError(t, exec.Apply(pay(keyed(carol), keyed(dave), 5, 0)), "")
	d, err := exec.Finalize(output(1))
	if err != nil || d.Height() != 1 {
		t.Fatalf("got %+v, %v, want a delta of height 1", d, err)
	}

	if got, ok := d.AccountBefore(keyed(carol)); !ok || got != (AccountState{Balance: 20}) {
		t.Errorf("the sender had %+v (%v), want 20 tokens and nonce 0", got, ok)
	}
	if _, ok := d.AccountBefore(open(carol)); ok {
		t.Error("the delta has an account that the block did not access")
	}
}

func TestCommitWritesOnlyWhatHasChanged(t *testing.T) {
	s := newTestState(t, newGenesis())
	changes := commitBlock(t, s,
		pay(open(carol), open(dave), 30, 0), pay(open(dave), keyed(dave), 30, 0), // the first becomes empty, the second stays so
		entry(eve, alice, 10, 70, 0), leave(eve, 1), entry(frank, alice, 10, 70, 0))

	written := entriesByKey(changes)
	if _, ok := written["a\x02"+string(open(dave).Bytes())]; ok {
		t.Error("an unchanged account is written")
	}
	if _, ok := written["g"+string(keyed(eve).Bytes())]; ok {
		t.Error("a guest that entered and left in one block is written")
	}

	if got := s.Account(keyed(dave)).Balance; got != 30 {
		t.Errorf("the last receiver has %d, want 30", got)
	}
	if got := s.Guests(); len(got) != 1 || got[0].Session != key(frank) {
		t.Errorf("the guests are %+v, want the one that stays", got)
	}
}
