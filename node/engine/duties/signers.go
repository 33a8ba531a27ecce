package duties

import (
	"errors"
	"slices"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/types"
)

// signers collects the precommits for the head, including late ones, for the first record of the next block.
type signers struct {
	*Config
	attendance *attendanceTracker
	policy     signersPolicy
	validators *types.ValidatorSet // of the height that consensus has started last
	startedAt  time.Time           // of this process

	firstTurn    time.Time // when this validator was first asked for a block of that height
	hasFirstTurn bool
}

// signersPolicy keeps validators that are online out of jail, with the means of a protocol version.
type signersPolicy interface {
	// complete fills in the signers record of a block that is built now.
	complete(r *types.Record)
	// wait returns how much longer this proposer waits for late precommits.
	wait() time.Duration
	// longestWait returns how much longer another proposer may wait. It may lack a precommit that this node has: its
	// validator can withhold it from one peer.
	longestWait() time.Duration
	// onCommit takes the new head.
	onCommit(b *types.Block)
}

func newSigners(c *Config) *signers {
	s := &signers{Config: c, startedAt: c.Clock.Now()}
	if c.Chain.State().Staking().Confirms() {
		s.attendance = newAttendanceTracker(c.Network, max(MaxWait, c.ProposeTimeout))
		s.policy = &excusingPolicy{Config: c, attendance: s.attendance}
	} else {
		s.attendance = newAttendanceTracker(c.Network, MaxWait)
		s.policy = &waitingPolicy{Config: c, attendance: s.attendance}
	}

	return s
}

// restore continues with the signers of the stored head. Without them, the first block after a restart could not end an epoch.
func (s *signers) restore() {
	height := s.Chain.Head().Height
	_, certificate, err := s.Chain.Block(height)
	if err != nil { // the genesis and a state-synced head have no block, and a record without a certificate is valid
		return
	}

	s.attendance.Restore(certificate, s.Chain.State().Validators(height))
	if vote, exists := s.Signer.PrecommitOfHead(); exists {
		s.attendance.Observe(vote)
	}
}

// repeatPrecommit sends a new peer the precommit of this validator for the head. A stored certificate has only the first
// quorum, so the peer has lost a late precommit if it has restarted.
func (s *signers) repeatPrecommit(peer types.PublicKey) {
	if vote, exists := s.Signer.PrecommitOfHead(); exists {
		s.Links.Send(peer, p2p.KindVote, vote.Encode())
	}
}

// startRepeatWait is called at each turn of this validator. Only the first one of a height waits.
func (s *signers) startRepeatWait() {
	if !s.hasFirstTurn {
		s.firstTurn = s.Clock.Now()
		s.hasFirstTurn = true
	}
}

// repeatWait returns how much longer the first block after a restart waits for the precommits that connected validators
// repeat. Without them, it could end an epoch later than it would have without the restart.
//
// A validator may have none to repeat. The others do not know of this wait, so it leaves half of their timeout for the proposal.
func (s *signers) repeatWait() time.Duration {
	isAwaited := func(v types.Validator) bool {
		return s.attendance.IsExpected(v.Key) && !s.attendance.HasSigned(v.Key) && s.Peers.Get(v.Key).Connected
	}
	if !s.attendance.IsRestored() || !slices.ContainsFunc(s.attendance.Validators(), isAwaited) {
		return 0
	}

	waited := s.Clock.Now().Sub(s.firstTurn)
	if waited < 0 { // the clock was set back
		return 0
	}

	return max(0, min(MaxWait, s.ProposeTimeout/2)-waited)
}

// lockstepWait returns how much longer a block that is mined in lockstep waits for precommits that would confirm new weights.
// Without them, an epoch would end a block later than in another run, and the draws would differ.
//
// The wait leaves a quarter of the others' timeout for the proposal.
func (s *signers) lockstepWait() time.Duration {
	if !s.Requests.isLockstep() || s.attendance.Validators() == nil {
		return 0
	}

	mayStillSign := func(key types.PublicKey) bool {
		return s.attendance.HasSigned(key) || (contains(s.attendance.validators, key) && !s.Requests.isAbsent(key))
	}
	if state := s.Chain.State().Staking(); state.Deferred(mayStillSign) >= state.Deferred(s.attendance.HasSigned) {
		return 0
	}

	waited := s.Clock.Now().Sub(s.firstTurn)
	if waited < 0 { // the clock was set back
		return 0
	}

	return max(0, consensus.LockstepTimeout*3/4-waited)
}

func (s *signers) startHeight() {
	s.validators = s.Chain.Next().Validators
	s.hasFirstTurn = false
}

// record returns the first record of a block that is built now.
func (s *signers) record() *types.Record {
	r := &types.Record{Type: types.Signers, Height: s.Chain.Head().Height}
	if r.Certificate = s.attendance.Certificate(r.Height); r.Certificate != nil {
		s.policy.complete(r)
	}

	return r.Finalize()
}

// trackCommit starts to collect the late precommits for the new head, and adds that of this validator.
func (s *signers) trackCommit(head chain.DecidedBlock) (err error) {
	validators := s.validators
	if hash := head.Block.Header.Validators; hash != validators.Hash() { // block sync has skipped heights
		if validators, err = s.Chain.ValidatorSet(hash); err != nil {
			return err
		}
	}

	// A node that lacks the last block before a full restart fetches it at once. If that began its grace period, then
	// a chain that gets its first new block 30 seconds later would leave the validators only the other 30.
	now := s.Clock.Now()
	start := now.Add(-now.Sub(s.startedAt)) // by the current clock, which may have been set back since
	isFromBeforeStart := !s.attendance.HasCommit() && s.Offset.HostTime(head.Block.Header.Time).Before(start)
	if isFromBeforeStart {
		s.attendance.Restore(head.Certificate, validators)
	} else {
		s.attendance.Commit(head.Certificate, validators, now)
	}

	s.policy.onCommit(head.Block)
	if _, isValidator := validators.Find(s.Self); !isValidator || s.Suspended() {
		return nil
	}

	vote, err := s.Signer.PrecommitDecided(head.Certificate)
	if errors.Is(err, signer.ErrRefused) {
		return nil // usually it has precommitted in time
	}
	if err != nil {
		return err
	}

	s.Links.Broadcast(p2p.KindVote, vote.Encode())
	s.OnLatePrecommit(vote)
	s.attendance.Observe(vote)
	return nil
}

// ownPrecommit returns a message if staking needs it: a precommit that its own validator has sent. The connection
// authenticates the sender, so no peer can displace the precommit of another with a forged one.
func ownPrecommit(from types.PublicKey, m types.SignedMessage) *types.Vote {
	if v, ok := m.(*types.Vote); ok && v.Kind == types.Precommit && v.Validator == from {
		return v
	}

	return nil
}

// observeOwn takes the precommit of this validator.
func (s *signers) observeOwn(m types.SignedMessage) {
	if v := ownPrecommit(s.Self, m); v != nil {
		s.attendance.Observe(v)
	}
}

// detectHalt notices that the chain has no quorum: too little stake is connected, or the height takes longer than
// silent proposers explain.
func (s *signers) detectHalt() {
	usual := MaxWait + time.Duration(s.Round()+2)*s.ProposeTimeout
	since := s.Admission.DecidingSince()
	isStuck := !since.IsZero() && s.Clock.Now().Sub(since) > usual

	if isStuck || !s.Chain.Next().Validators.IsQuorum(s.OnlineStake()) {
		s.attendance.Halt()
	}
}
