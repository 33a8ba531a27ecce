package validation

import (
	"fmt"

	"github.com/posnet/posnet/node/types"
)

// SkippedSetsWarning tells users what ValidatorTracker.HasSkipped means.
const SkippedSetsWarning = "the proof skipped validator sets: " +
	"keys with more than a third of an earlier set could have forged it, even after their removal"

// ValidatorTracker is a light client. It starts with a trusted validator set, such as that of the
// genesis, and follows the certified headers of the heights at which the set changed. It does not
// need other blocks.
//
// This is secure if less than a third of every validator set is Byzantine, even after it was
// replaced. Honest validators precommit only blocks that they validated, including the next
// validators. There is no trusting period: the keys of a set stay trusted after their removal or ban.
type ValidatorTracker struct {
	network    types.Hash
	validators *types.ValidatorSet
	nextHeight uint64
	canSkip    bool
	hasSkipped bool
}

// NewValidatorTracker returns a tracker that trusts the validators of a height.
func NewValidatorTracker(network types.Hash, set *types.ValidatorSet, height uint64) *ValidatorTracker {
	return &ValidatorTracker{network: network, validators: set, nextHeight: height}
}

// SetProtocolVersion sets the version of the network's genesis. From version 3 on, nodes prune old changes, and the
// tracker skips them: it accepts a later change if more than a third of the tracked stake has signed it.
func (t *ValidatorTracker) SetProtocolVersion(version uint32) {
	t.canSkip = version >= FirstSkippingVersion
}

// HasSkipped reports whether Advance has accepted a change from a later set than the tracked one. More than a third of
// any earlier set can forge such a change. Other changes need more than two thirds.
func (t *ValidatorTracker) HasSkipped() bool { return t.hasSkipped }

// NextHeight returns the first height whose validator set changes are not known yet.
func (t *ValidatorTracker) NextHeight() uint64 { return t.nextHeight }

// Validators returns the tracked validator set.
func (t *ValidatorTracker) Validators() *types.ValidatorSet { return t.validators }

// Check checks that a header belongs to the network and is certified by the tracked validators. Its
// height must be at least NextHeight. The error is a *ValidationError.
func (t *ValidatorTracker) Check(h *types.Header, c *types.Certificate) error {
	if err := CheckNetwork(h, t.network); err != nil {
		return err
	}
	switch {
	case h.Height < t.nextHeight:
		return mismatch(h.Height, "header.height", "the height is below that of the trusted validators", fmt.Sprintf("at least %d", t.nextHeight), h.Height)
	case h.Validators != t.validators.Hash():
		return mismatch(h.Height, "header.validators", "unknown validator set: a validator set change is missing, or this is another chain", t.validators.Hash(), h.Validators)
	}
	return CheckCertificate(t.network, h.Height, h.Hash(), t.validators, c)
}

// Advance trusts the next validators of a certified header. Changes must be applied in order. The
// error is a *ValidationError, and leaves the tracker unchanged.
func (t *ValidatorTracker) Advance(h *types.Header, c *types.Certificate, set *types.ValidatorSet) error {
	check := t.Check
	skips := t.canSkip && h.Height > t.nextHeight && h.Validators != t.validators.Hash()
	if skips {
		check = t.checkEndorsed
	}
	if err := check(h, c); err != nil {
		return err
	}
	if set.Hash() != h.NextValidators {
		return mismatch(h.Height, "header.nextValidators", "the header has other next validators", h.NextValidators, set.Hash())
	}
	t.validators, t.nextHeight = set, h.Height+1
	t.hasSkipped = t.hasSkipped || skips
	return nil
}

// checkEndorsed is Check for the header of a later set. It proves the next validators, but not the block.
func (t *ValidatorTracker) checkEndorsed(h *types.Header, c *types.Certificate) error {
	if err := CheckNetwork(h, t.network); err != nil {
		return err
	}
	if err := checkSubject(h.Height, h.Hash(), c); err != nil {
		return err
	}

	if !Endorses(c, weightsOf(t.validators), t.validators.Total()) {
		return certificateError(h.Height, fmt.Errorf(
			"the signers have at most a third of the stake of height %d: a validator set change is missing, "+
				"or this is another chain; use another node, or start from the genesis", t.nextHeight))
	}
	if err := types.VerifyCertificates(t.network, []*types.Certificate{c})[0]; err != nil {
		return certificateError(h.Height, err)
	}

	return nil
}
