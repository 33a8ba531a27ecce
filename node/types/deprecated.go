package types

// Seal computes the encoding and the id of a record.
//
// Deprecated: Use [Record.Finalize].
func (r *Record) Seal() *Record { return r.Finalize() }

// CheckForm checks the rules that do not depend on a state.
//
// Deprecated: Use [Record.ValidateBasic].
func (r *Record) CheckForm() error { return r.ValidateBasic() }

// IsBlocking reports whether a stake is more than a third of the total.
//
// Deprecated: Use [ValidatorSet.ExceedsThird].
func (s *ValidatorSet) IsBlocking(stake uint64) bool { return s.ExceedsThird(stake) }

// Verify checks that a quorum of a set has signed.
//
// Deprecated: Use [Certificate.CheckQuorum] and [VerifyCertificates].
func (c *Certificate) Verify(network Hash, set *ValidatorSet) error {
	if err := c.CheckQuorum(set); err != nil {
		return err
	}
	return VerifyCertificates(network, []*Certificate{c})[0]
}
