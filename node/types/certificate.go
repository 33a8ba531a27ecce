package types

import "fmt"

// CertificateSignature is one precommit in a certificate.
type CertificateSignature struct {
	Validator PublicKey `json:"validator"`
	Signature Signature `json:"signature"`
}

// Certificate proves that a quorum precommitted a block.
type Certificate struct {
	Height     uint64                 `json:"height"`
	Round      uint32                 `json:"round"`
	Block      Hash                   `json:"block"`
	Signatures []CertificateSignature `json:"signatures"` // sorted by key
}

// Encode returns the canonical encoding.
func (c *Certificate) Encode() []byte {
	e := NewEncoder("", 8+4+32+4+96*len(c.Signatures))
	e.Uint64(c.Height)
	e.Uint32(c.Round)
	e.Fixed(c.Block[:])
	e.Uint32(uint32(len(c.Signatures)))
	for _, s := range c.Signatures {
		e.Fixed(s.Validator[:])
		e.Fixed(s.Signature[:])
	}
	return e.Data()
}

// DecodeCertificate decodes the output of Encode.
func DecodeCertificate(raw []byte) (*Certificate, error) {
	d := NewDecoder(raw)
	c := &Certificate{Height: d.Uint64(), Round: d.Uint32()}
	d.Fixed(c.Block[:])
	c.Signatures = make([]CertificateSignature, d.Count(96, MaxValidators))
	for i := range c.Signatures {
		d.Fixed(c.Signatures[i].Validator[:])
		d.Fixed(c.Signatures[i].Signature[:])
	}
	return c, d.Finish()
}

// CheckQuorum checks that the signers are distinct validators with more than two thirds
// of the stake. It does not verify signatures: see VerifyCertificates.
func (c *Certificate) CheckQuorum(set *ValidatorSet) error {
	var stake uint64
	seen := make(map[PublicKey]bool, len(c.Signatures))
	for _, s := range c.Signatures {
		v, ok := set.ByKey(s.Validator)
		if !ok || seen[s.Validator] {
			return fmt.Errorf("certificate for height %d: signer %s is duplicated or not a validator of that height", c.Height, s.Validator.Short())
		}
		seen[s.Validator] = true
		stake += v.Stake
	}
	if !set.IsQuorum(stake) {
		return fmt.Errorf("certificate for height %d: the signers have a stake of %d, which is not more than two thirds of %d", c.Height, stake, set.Total())
	}
	return nil
}

// VerifyCertificates verifies the signatures of all certificates in one batch and
// returns one error per certificate, nil if valid. It does not check who signed: see
// CheckQuorum.
func VerifyCertificates(network Hash, certificates []*Certificate) []error {
	var batch SignatureBatch
	for _, c := range certificates {
		message := VoteSignBytes(network, Precommit, c.Height, c.Round, c.Block)
		batch.Grow(len(c.Signatures))
		for _, s := range c.Signatures {
			batch.Add(s.Validator, message, s.Signature)
		}
	}
	valid := batch.Verify()
	errs := make([]error, len(certificates))
	for i, c := range certificates {
		for k, ok := range valid[:len(c.Signatures)] {
			if !ok && errs[i] == nil {
				errs[i] = fmt.Errorf("certificate for height %d: invalid signature of %s", c.Height, c.Signatures[k].Validator.Short())
			}
		}
		valid = valid[len(c.Signatures):]
	}
	return errs
}

// Evidence proves equivocation: two votes of one validator, of the same kind, height and
// round, for different blocks.
type Evidence struct {
	First  Vote `json:"first"`
	Second Vote `json:"second"`
}

// Valid reports whether both votes are signed by the same validator for this network
// and conflict. The result does not depend on who submitted the evidence.
func (v *Evidence) Valid(network Hash) bool {
	a, b := &v.First, &v.Second
	return a.Validator == b.Validator && a.Kind == b.Kind && a.Height == b.Height && a.Round == b.Round && a.Block != b.Block &&
		VerifySignature(a.Validator, a.SignBytes(network), a.Signature) && VerifySignature(b.Validator, b.SignBytes(network), b.Signature)
}

// Encode returns the canonical encoding.
func (v *Evidence) Encode() []byte { return append(v.First.Encode(), v.Second.Encode()...) }

// voteBytes is the size of an encoded vote.
const voteBytes = 1 + 8 + 4 + 32 + 32 + 64

// DecodeEvidence decodes the output of Encode.
func DecodeEvidence(raw []byte) (Evidence, error) {
	if len(raw) != 2*voteBytes {
		return Evidence{}, fmt.Errorf("evidence has %d bytes: it must have %d", len(raw), 2*voteBytes)
	}
	first, err := DecodeVote(raw[:voteBytes])
	if err != nil {
		return Evidence{}, err
	}
	second, err := DecodeVote(raw[voteBytes:])
	return Evidence{First: first, Second: second}, err
}
