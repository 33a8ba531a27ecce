// Package attendance collects the precommits that a proposer puts into the signers record of its block.
//
// Consensus decides with the first quorum, so its certificate lacks the slowest validators. The ledger would
// jail them. A Tracker adds their late precommits, says how long to wait for them, and excuses validators
// that have not returned yet from a start or a halt of the network.
package attendance

import (
	"bytes"
	"maps"
	"slices"
	"time"

	"github.com/posnet/posnet/node/types"
)

const (
	// MaxWait is how long after a commit a precommit is on time. It covers a round trip between
	// continents and two synced writes. It is also the most by which a validator can delay a block.
	MaxWait = time.Second
	// GracePeriod is how long validators have to return after a start or a halt. Pods of one network
	// usually start within this time of each other.
	GracePeriod = time.Minute
)

// Tracker follows the precommits of all validators. It is not safe for concurrent use.
type Tracker struct {
	network types.Hash
	voters  map[types.PublicKey]voter

	certificate *types.Certificate  // of the newest block; nil before the first commit
	validators  *types.ValidatorSet // of that block
	commits     []commit            // within MaxWait of that block, the oldest first
	overdue     uint64              // precommits up to this height are no longer on time

	halted    bool
	graceFrom uint64 // a validator has returned once it precommits this height or a later one on time
	graceEnd  time.Time
}

type commit struct {
	height uint64
	at     time.Time
}

// timeLeft returns how long precommits are still on time. A clock that was set back does not prolong that.
func (c commit) timeLeft(now time.Time) time.Duration {
	if now.Before(c.at) {
		return 0
	}

	return max(0, MaxWait-now.Sub(c.at))
}

type voter struct {
	// precommits are unverified, by height modulo 2: a validator may be a height ahead of this node.
	precommits [2]types.Vote
	settled    position // no precommit up to this one is awaited
	onTime     uint64   // height of the newest precommit that was on time
}

type position struct {
	height uint64
	round  uint32
}

func (p position) before(q position) bool {
	return p.height < q.height || p.height == q.height && p.round < q.round
}

func (v *voter) settle(at position) {
	if v.settled.before(at) {
		v.settled = at
	}
}

// New returns the tracker of a node that has just started.
func New(network types.Hash) *Tracker {
	return &Tracker{network: network, voters: map[types.PublicKey]voter{}}
}

// Observe records an unverified precommit. It must come from its own validator, which can then harm only itself.
func (t *Tracker) Observe(precommit *types.Vote) {
	v := t.voters[precommit.Validator]
	at := position{precommit.Height, precommit.Round}
	v.settle(at)
	if precommit.Height > t.overdue {
		v.onTime = max(v.onTime, precommit.Height)
	}

	stored := &v.precommits[precommit.Height%2]
	isNewer := position{stored.Height, stored.Round}.before(at)
	if isNewer && !precommit.Block.IsZero() {
		*stored = *precommit
	}

	t.voters[precommit.Validator] = v
}

// Halt records that the chain has no quorum. The next commit starts a grace period.
func (t *Tracker) Halt() { t.halted = true }

// Commit records the newest block, given its verified certificate and its validators.
func (t *Tracker) Commit(c *types.Certificate, validators *types.ValidatorSet, now time.Time) {
	switch {
	case t.certificate == nil:
		t.graceFrom = c.Height
		t.graceEnd = now.Add(GracePeriod)
	case t.halted:
		t.graceFrom = c.Height + 1 // a validator may have precommitted this block before it went down
		t.graceEnd = now.Add(GracePeriod)
	}
	t.halted = false

	t.setValidators(validators, c.Height)
	t.certificate = c
	t.expire(now)
	t.commits = append(t.commits, commit{c.Height, now})

	for _, s := range c.Signatures {
		v := t.voters[s.Validator]
		v.settle(position{c.Height, c.Round})
		v.onTime = max(v.onTime, c.Height)
		t.voters[s.Validator] = v
	}
}

// setValidators forgets former validators. New ones owe no precommit below their first height.
func (t *Tracker) setValidators(validators *types.ValidatorSet, height uint64) {
	if t.validators != nil && t.validators.Hash() == validators.Hash() {
		return
	}

	maps.DeleteFunc(t.voters, func(key types.PublicKey, _ voter) bool { return !contains(validators, key) })
	for _, validator := range validators.List() {
		if t.validators == nil || !contains(t.validators, validator.Key) {
			v := t.voters[validator.Key]
			v.settle(position{height: height - 1})
			t.voters[validator.Key] = v
		}
	}

	t.validators = validators
}

func contains(validators *types.ValidatorSet, key types.PublicKey) bool {
	_, ok := validators.Find(key)
	return ok
}

func (t *Tracker) expire(now time.Time) {
	for len(t.commits) > 0 && t.commits[0].timeLeft(now) == 0 {
		t.overdue = t.commits[0].height
		t.commits = t.commits[1:]
	}
}

// Wait returns how much longer the next block should wait for precommits, at most MaxWait. It does not wait for
// a validator that is disconnected or has an overdue precommit. So one that stops voting delays a single block,
// and one that has almost caught up gets the time for the rest.
func (t *Tracker) Wait(now time.Time, isConnected func(types.PublicKey) bool) time.Duration {
	if t.certificate == nil {
		return 0
	}

	decided := position{t.certificate.Height, t.certificate.Round}
	for i := range t.validators.Len() {
		key := t.validators.At(i).Key
		if settled := t.voters[key].settled; settled.before(decided) && settled.height >= t.overdue && isConnected(key) {
			return t.TimeLeft(now)
		}
	}

	return 0
}

// TimeLeft returns how much longer precommits for the newest block are on time, at most MaxWait.
func (t *Tracker) TimeLeft(now time.Time) time.Duration {
	if t.certificate == nil {
		return 0
	}

	return t.commits[len(t.commits)-1].timeLeft(now)
}

// Certificate returns all valid precommits for the block of a height. It returns nil if the next block should
// not count for uptime: during a grace period, or if this process has not committed that block.
func (t *Tracker) Certificate(height uint64, now time.Time) *types.Certificate {
	if t.certificate == nil || t.certificate.Height != height || t.isExcusing(now) {
		return nil
	}

	c := *t.certificate
	c.Signatures = slices.Concat(c.Signatures, t.lateSignatures())
	slices.SortFunc(c.Signatures, func(a, b types.CertificateSignature) int {
		return bytes.Compare(a.Validator[:], b.Validator[:])
	})

	return &c
}

func (t *Tracker) isExcusing(now time.Time) bool {
	return now.Before(t.graceEnd) && slices.ContainsFunc(t.validators.List(), func(v types.Validator) bool {
		return t.voters[v.Key].onTime < t.graceFrom
	})
}

// lateSignatures verifies the precommits that the certificate lacks. Only a proposer spends time on that.
func (t *Tracker) lateSignatures() (valid []types.CertificateSignature) {
	c := t.certificate
	signed := make(map[types.PublicKey]bool, len(c.Signatures))
	for _, s := range c.Signatures {
		signed[s.Validator] = true
	}

	var late []types.CertificateSignature
	var batch types.SignatureBatch
	for _, validator := range t.validators.List() {
		v := t.voters[validator.Key].precommits[c.Height%2]
		if !signed[validator.Key] && v.Height == c.Height && v.Round == c.Round && v.Block == c.Block {
			late = append(late, types.CertificateSignature{Validator: v.Validator, Signature: v.Signature})
			batch.Add(v.Validator, v.SignBytes(t.network), v.Signature)
		}
	}

	for i, ok := range batch.Verify() {
		if ok {
			valid = append(valid, late[i])
		}
	}

	return valid
}
