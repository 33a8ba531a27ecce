package duties

import (
	"errors"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/internal/attendance"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/types"
)

// signers collects the precommits for the head, including late ones, for the first record of the next block.
type signers struct {
	*Config
	attendance    *attendance.Tracker
	validators    *types.ValidatorSet   // of the height that consensus has started last
	deferredBuild *consensus.BuildBlock // waits for late precommits
}

func (s *signers) startHeight() {
	s.validators = s.Chain.Next().Validators
	s.deferredBuild = nil
}

// record returns the first record of a block that is built now.
func (s *signers) record() *types.Record {
	r := &types.Record{Type: types.Signers, Height: s.Chain.Head().Height}
	r.Certificate = s.attendance.Certificate(r.Height, s.Clock.Now())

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

	s.attendance.Commit(head.Certificate, validators, s.Clock.Now())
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

// observe takes the precommit of a peer, for any height. The main loop must not call it.
func (s *signers) observe(from types.PublicKey, m types.SignedMessage) {
	if v := ownPrecommit(from, m); v != nil {
		s.Enqueue(func() {
			s.attendance.Observe(v)
			s.resumeBuild()
		})
	}
}

// observeOwn takes the precommit of this validator.
func (s *signers) observeOwn(m types.SignedMessage) {
	if v := ownPrecommit(s.Self, m); v != nil {
		s.attendance.Observe(v)
	}
}

// proposerWait returns how much longer another proposer may wait. It may lack a precommit that this node has: its
// validator can withhold it from one peer.
func (s *signers) proposerWait() time.Duration { return s.attendance.TimeLeft(s.Clock.Now()) }

// wait returns how much longer a proposer waits for late precommits, as far as this node knows.
func (s *signers) wait() time.Duration {
	isConnected := func(key types.PublicKey) bool { return s.Peers.Get(key).Connected }
	return s.attendance.Wait(s.Clock.Now(), isConnected)
}

// deferBuild reports whether a block has to wait for late precommits. resumeBuild builds it then.
func (s *signers) deferBuild(a consensus.BuildBlock) bool {
	if s.wait() == 0 || !s.ShouldBuildFor(a.Winner) {
		return false
	}

	s.deferredBuild = &a
	s.scheduleBuild(&a)
	return true
}

// scheduleBuild sets the timer of a deferred block. It repeats if the clock was set back meanwhile.
func (s *signers) scheduleBuild(a *consensus.BuildBlock) {
	s.Clock.AfterFunc(s.wait(), func() {
		s.Enqueue(func() {
			s.resumeBuild()
			if s.deferredBuild == a {
				s.scheduleBuild(a)
			}
		})
	})
}

// resumeBuild builds the deferred block if its wait is over.
func (s *signers) resumeBuild() {
	if a := s.deferredBuild; a != nil && s.wait() == 0 {
		s.deferredBuild = nil
		s.Build(*a)
	}
}

// detectHalt notices that the chain has no quorum: too little stake is connected, or the height takes longer than
// silent proposers explain.
func (s *signers) detectHalt() {
	usual := attendance.MaxWait + time.Duration(s.Round()+2)*s.ProposeTimeout
	since := s.Admission.DecidingSince()
	isStuck := !since.IsZero() && s.Clock.Now().Sub(since) > usual

	if isStuck || !s.Chain.Next().Validators.IsQuorum(s.OnlineStake()) {
		s.attendance.Halt()
	}
}
