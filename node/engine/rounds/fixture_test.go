package rounds

import (
	"bytes"
	"fmt"
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const proposeTimeout = 3 * time.Second

// fixture is the recorder of bob with a real consensus core. The test plays the engine and the peers, and signs nothing.
type fixture struct {
	*Recorder
	t          *testing.T
	core       *consensus.Core
	validators *types.ValidatorSet
	order      []string // of the proposers

	now       time.Time
	height    uint64
	timers    map[consensus.TimerKind]consensus.SetTimer
	offline   []string
	rejection error // of each block; nil: all are valid
	lacksData bool  // no check of a block ends
	log       bytes.Buffer
}

func keyOf(name string) types.PublicKey { return types.PublicKey(types.SumHash([]byte(name))) }

func newSet(t testing.TB, stakes map[string]uint64) *types.ValidatorSet {
	var list []types.Validator
	for name, stake := range stakes {
		list = append(list, types.Validator{Name: name, Key: keyOf(name), VRFKey: keyOf(name), Stake: stake})
	}

	set, err := types.NewValidatorSet(list)
	if err != nil {
		t.Fatal(err)
	}
	return set
}

// newFixture returns a network of four in which any three are a quorum. It is at height 1, and alice is drawn first.
func newFixture(t *testing.T) *fixture {
	return newFixtureOf(t, newSet(t, map[string]uint64{"alice": 30, "bob": 27, "carol": 23, "dave": 20}), slog.LevelDebug)
}

func newFixtureOf(t *testing.T, validators *types.ValidatorSet, level slog.Level) *fixture {
	f := &fixture{
		t: t, core: consensus.New(keyOf("bob"), proposeTimeout), validators: validators, order: []string{"alice", "carol", "dave"},
		now: time.Unix(1_700_000_000, 0), timers: map[consensus.TimerKind]consensus.SetTimer{},
	}
	f.Recorder = NewRecorder(Config{
		Self: keyOf("bob"), Name: "bob", Clock: f, Logger: slog.New(slog.NewTextHandler(&f.log, &slog.HandlerOptions{Level: level})),
		IsConnected: func(peer types.PublicKey) bool {
			return !slices.ContainsFunc(f.offline, func(name string) bool { return keyOf(name) == peer })
		},
	})

	f.begin(1)
	return f
}

func (f *fixture) Now() time.Time                              { return f.now }
func (f *fixture) AfterFunc(time.Duration, func()) clock.Timer { panic("the recorder needs no timer") }

func (f *fixture) Len() int { return len(f.order) }

func (f *fixture) At(i int) consensus.Slot {
	return consensus.Slot{Winner: keyOf(f.order[i]), Proposer: keyOf(f.order[i])}
}

func (f *fixture) begin(height uint64) {
	f.height = height
	f.step(consensus.NewHeight{Height: height, Validators: f.validators, Schedule: f})
}

// start makes the idle core begin its first round.
func (f *fixture) start() { f.step(consensus.CandidateReady{Ready: true}) }

func (f *fixture) step(event consensus.Event) {
	actions := f.core.Step(event)
	f.Observe(event, f.core.Transitions())

	var next []consensus.Event
	for _, action := range actions {
		switch a := action.(type) {
		case consensus.Sign:
			f.Verified(keyOf("bob"), a.Message, f.validators)
			next = append(next, consensus.MessageReceived{Message: types.AssumeVerified(a.Message)})
		case consensus.SetTimer:
			f.timers[a.Timer.Kind] = a
			if a.Timer.Kind == consensus.ProposeTimer {
				f.AwaitProposal(a.Timer, a.After)
			}
		case consensus.CheckBlock:
			if f.rejection != nil {
				f.Reject(a.Proposal, f.rejection)
			}
			if !f.lacksData {
				next = append(next, consensus.BlockChecked{Block: a.Proposal.Block(), Valid: f.rejection == nil})
			}
		case consensus.Decide:
			f.Decide(&a.Certificate)
		}
	}

	for _, event := range next {
		f.step(event)
	}
}

func (f *fixture) timeOut(kind consensus.TimerKind) {
	f.now = f.now.Add(f.timers[kind].After)
	f.step(consensus.TimerFired{Timer: f.timers[kind].Timer})
}

func (f *fixture) disconnect(name string) {
	f.offline = append(f.offline, name)
	f.step(consensus.PeerConnectionChanged{Validator: keyOf(name)})
}

// receive takes a valid message from its signer, a millisecond later.
func (f *fixture) receive(m types.SignedMessage) {
	f.now = f.now.Add(time.Millisecond)
	_, signer, _ := m.Signed()

	f.Arrived(signer, m, f.validators)
	f.Verified(signer, m, f.validators)
	f.step(consensus.MessageReceived{Message: types.AssumeVerified(m)})
}

// proposal returns one of the blocks that the proposer of a round can make.
func (f *fixture) proposal(round uint32, variant int) *types.Proposal {
	proposer := f.At(int(round) % f.Len()).Proposer
	header := types.Header{
		Height: f.height, Round: round, Winner: proposer, Proposer: proposer, Validators: f.validators.Hash(), Time: types.Time(variant),
	}
	return &types.Proposal{Height: f.height, Round: round, ValidRound: types.NoRound, Header: header, Validator: proposer}
}

func (f *fixture) propose(round uint32) types.Hash {
	p := f.proposal(round, 0)
	f.receive(p)
	return p.Block()
}

func (f *fixture) newVote(kind types.VoteKind, round uint32, block types.Hash, voter string) *types.Vote {
	return &types.Vote{Kind: kind, Height: f.height, Round: round, Block: block, Validator: keyOf(voter)}
}

func (f *fixture) vote(kind types.VoteKind, round uint32, block types.Hash, voters ...string) {
	for _, voter := range voters {
		f.receive(f.newVote(kind, round, block, voter))
	}
}

var null types.Hash

// fail ends a round with the votes of carol and dave for nil.
func (f *fixture) fail(round uint32) {
	f.vote(types.Prevote, round, null, "carol", "dave")
	f.vote(types.Precommit, round, null, "carol", "dave")
}

func (f *fixture) commit(round uint32) types.Hash {
	block := f.propose(round)
	f.vote(types.Prevote, round, block, "carol", "dave")
	f.vote(types.Precommit, round, block, "carol", "dave")
	return block
}

func (f *fixture) report(height uint64) message.Rounds {
	status := f.core.Status()
	return f.Report(height, &status)
}

func (f *fixture) round(height uint64, index int) message.Round {
	f.t.Helper()

	rounds := f.report(height).Rounds
	if index >= len(rounds) {
		f.t.Fatalf("height %d has %d rounds", height, len(rounds))
	}
	return rounds[index]
}

// voters returns the names of the voters in their order, with "?" after an unverified vote and "'" after a relayed one.
func voters(votes message.RoundVotes) string {
	var names []string
	for _, v := range votes.Votes {
		names = append(names, v.Validator+map[bool]string{true: "?"}[v.Unverified]+map[bool]string{true: "'"}[v.Relayed])
	}
	return fmt.Sprint(names)
}
