package duties

import (
	"bytes"
	"maps"
	"slices"
	"time"

	"github.com/posnet/posnet/node/types"
)

// A proposer puts the precommits of the previous height into the signers record of its block.
//
// Consensus decides with the first quorum, so its certificate lacks the slowest validators. The ledger would
// jail them. An attendanceTracker adds their late precommits, and knows which precommits can still arrive on time and which
// validators have not returned yet from a start or a halt of the network.

// GracePeriod is how long validators have to return after a start or a halt. Pods of one network
// usually start within this time of each other.
const GracePeriod = time.Minute

// maxNilHeights is the number of heights in a row in which a working validator can precommit only nil. It does so when
// a faulty proposer delays its block.
const maxNilHeights = 10

// attendanceTracker follows the precommits of all validators. It is not safe for concurrent use.
type attendanceTracker struct {
	network   types.Hash
	tolerance time.Duration // how long after a commit a precommit is on time
	voters    map[types.PublicKey]voter

	certificate *types.Certificate  // of the newest block; nil before Restore or the first commit
	validators  *types.ValidatorSet // of that block
	commits     []commit            // whose precommits are on time, the oldest first
	overdue     uint64              // precommits up to this height are no longer on time

	firstCommit uint64 // the height of the first call of Commit
	hasCommit   bool

	halted     bool
	graceFrom  uint64 // a validator has returned once it precommits this height or a later one on time
	graceStart time.Time
	graceEnd   time.Time
}

type commit struct {
	height uint64
	at     time.Time
}

type voter struct {
	// precommits are unverified, by height modulo 2: a validator may be a height ahead of this node.
	precommits [2]types.Vote
	settled    position // no precommit up to this one is awaited
	onTime     uint64   // height of the newest precommit that was on time
	forBlock   uint64   // height of the newest precommit that was not for nil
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

// newAttendanceTracker returns the tracker of a node that has just started. tolerance is how long
// after a commit a precommit is on time.
func newAttendanceTracker(network types.Hash, tolerance time.Duration) *attendanceTracker {
	return &attendanceTracker{network: network, tolerance: tolerance, voters: map[types.PublicKey]voter{}}
}

// Observe records an unverified precommit. It must come from its own validator, which can then harm only itself.
func (t *attendanceTracker) Observe(precommit *types.Vote) {
	v := t.voters[precommit.Validator]
	at := position{precommit.Height, precommit.Round}
	v.settle(at)
	if precommit.Height > t.overdue {
		v.onTime = max(v.onTime, precommit.Height)
	}

	if !precommit.Block.IsZero() {
		v.forBlock = max(v.forBlock, precommit.Height)
	}

	stored := &v.precommits[precommit.Height%2]
	isNewer := position{stored.Height, stored.Round}.before(at)
	if isNewer && !precommit.Block.IsZero() {
		*stored = *precommit
	}

	t.voters[precommit.Validator] = v
}

// Halt records that the chain has no quorum. The next commit starts a grace period.
func (t *attendanceTracker) Halt() { t.halted = true }

// Restore takes a head from before the start of this process, so that the next block can list its signers. They may be
// offline by now, so none of them has returned, and the grace period still begins with the first commit. Restore must not
// follow Commit.
func (t *attendanceTracker) Restore(c *types.Certificate, validators *types.ValidatorSet) {
	t.certificate = c
	t.validators = validators
}

// HasCommit reports whether Commit was called.
func (t *attendanceTracker) HasCommit() bool { return t.hasCommit }

// IsRestored reports whether the newest block is one from Restore.
func (t *attendanceTracker) IsRestored() bool { return t.certificate != nil && !t.hasCommit }

// Commit records the newest block, given its verified certificate and its validators.
func (t *attendanceTracker) Commit(c *types.Certificate, validators *types.ValidatorSet, now time.Time) {
	switch {
	case !t.hasCommit:
		t.hasCommit = true
		t.firstCommit = c.Height
		t.validators = nil // all are new to this process
		t.startGrace(c.Height, now)
	case t.halted:
		t.startGrace(c.Height+1, now) // a validator may have precommitted this block before it went down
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
		v.forBlock = max(v.forBlock, c.Height)
		t.voters[s.Validator] = v
	}
}

func (t *attendanceTracker) startGrace(from uint64, now time.Time) {
	t.graceFrom = from
	t.graceStart = now
	t.graceEnd = now.Add(GracePeriod)
}

// EndGrace ends the grace period, unless it began after a time. The first commit never ends it, even if the clock of its
// proposer is ahead: that block can list the signers from before the start.
func (t *attendanceTracker) EndGrace(at time.Time) {
	if at.After(t.graceStart) && t.certificate.Height > t.firstCommit {
		t.graceEnd = time.Time{}
	}
}

// setValidators forgets former validators. New ones owe no precommit below their first height.
func (t *attendanceTracker) setValidators(validators *types.ValidatorSet, height uint64) {
	if t.validators != nil && t.validators.Hash() == validators.Hash() {
		return
	}

	maps.DeleteFunc(t.voters, func(key types.PublicKey, _ voter) bool { return !contains(validators, key) })
	for _, validator := range validators.List() {
		if t.validators == nil || !contains(t.validators, validator.Key) {
			v := t.voters[validator.Key]
			v.settle(position{height: height - 1})
			v.forBlock = max(v.forBlock, height-1)
			t.voters[validator.Key] = v
		}
	}

	t.validators = validators
}

func contains(validators *types.ValidatorSet, key types.PublicKey) bool {
	_, ok := validators.Find(key)
	return ok
}

func (t *attendanceTracker) expire(now time.Time) {
	for len(t.commits) > 0 && t.timeLeft(t.commits[0], now) == 0 {
		t.overdue = t.commits[0].height
		t.commits = t.commits[1:]
	}
}

// timeLeft returns how long precommits are still on time. A clock that was set back does not prolong that.
func (t *attendanceTracker) timeLeft(c commit, now time.Time) time.Duration {
	if now.Before(c.at) {
		return 0
	}

	return max(0, t.tolerance-now.Sub(c.at))
}

// TimeLeft returns how much longer precommits for the newest block are on time.
func (t *attendanceTracker) TimeLeft(now time.Time) time.Duration {
	if len(t.commits) == 0 {
		return 0
	}

	return t.timeLeft(t.commits[len(t.commits)-1], now)
}

// Validators returns the validators of the newest block, or nil if the tracker has none.
func (t *attendanceTracker) Validators() []types.Validator {
	if t.certificate == nil {
		return nil
	}

	return t.validators.List()
}

// IsOnTime reports whether a validator has no overdue precommit, and does not precommit only nil.
func (t *attendanceTracker) IsOnTime(key types.PublicKey, now time.Time) bool {
	t.expire(now)

	v := t.voters[key]
	return v.settled.height >= t.overdue && v.forBlock >= t.overdue-min(t.overdue, maxNilHeights)
}

// IsExpected reports whether the precommit of a validator for the newest block is missing, and the validator is on
// time. So one that stops voting is expected for a single block, and one that has almost caught up gets the time for
// the rest.
func (t *attendanceTracker) IsExpected(key types.PublicKey) bool {
	settled := t.voters[key].settled
	return settled.before(position{t.certificate.Height, t.certificate.Round}) && settled.height >= t.overdue
}

// IsInGrace reports whether a validator has not returned yet, and still has time for that. Before the first commit, all have.
func (t *attendanceTracker) IsInGrace(key types.PublicKey, now time.Time) bool {
	if !t.hasCommit {
		return true
	}

	return now.Before(t.graceEnd) && t.voters[key].onTime < t.graceFrom
}

// HasSigned reports whether there is a precommit of a validator for the newest block. A late one is not verified.
func (t *attendanceTracker) HasSigned(key types.PublicKey) bool {
	_, isLate := t.latePrecommit(key)
	return isLate || Lists(t.certificate, key)
}

// Lists reports whether a certificate has a signature of a validator.
func Lists(c *types.Certificate, key types.PublicKey) bool {
	_, found := slices.BinarySearchFunc(c.Signatures, key, func(s types.CertificateSignature, key types.PublicKey) int {
		return bytes.Compare(s.Validator[:], key[:])
	})

	return found
}

// Certificate returns all valid precommits for the block of a height, or nil if it is not the tracker's newest.
func (t *attendanceTracker) Certificate(height uint64) *types.Certificate {
	if t.certificate == nil || t.certificate.Height != height {
		return nil
	}

	c := *t.certificate
	c.Signatures = slices.Concat(c.Signatures, t.lateSignatures())
	slices.SortFunc(c.Signatures, func(a, b types.CertificateSignature) int {
		return bytes.Compare(a.Validator[:], b.Validator[:])
	})

	return &c
}

// latePrecommit returns the unverified precommit of a validator for the newest block, if the certificate lacks it.
func (t *attendanceTracker) latePrecommit(key types.PublicKey) (v types.Vote, ok bool) {
	c := t.certificate
	v = t.voters[key].precommits[c.Height%2]

	return v, v.Height == c.Height && v.Round == c.Round && v.Block == c.Block && !Lists(c, key)
}

// lateSignatures verifies the precommits that the certificate lacks. Only a proposer spends time on that.
func (t *attendanceTracker) lateSignatures() (valid []types.CertificateSignature) {
	var late []types.CertificateSignature
	var batch types.SignatureBatch
	for _, validator := range t.validators.List() {
		if v, ok := t.latePrecommit(validator.Key); ok {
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
