package types

import (
	"bytes"
	"slices"
)

// ValidateBasic checks what does not depend on the state, such as ranges. The error is a
// *FieldError.
func (r *Record) ValidateBasic() error {
	switch {
	case r.Time < 0:
		return fieldError("t", "is before 1970: it must be seconds since 1970, not negative")
	case r.Time != 0 && r.IsSystem():
		return fieldError("t", "is %s: it must be 0 in a record of type %s", r.Time, r.Type)
	case r.Nonce > MaxAmount:
		return fieldError("nonce", "is %d: it must be an integer from 0 to %d", r.Nonce, MaxAmount)
	case r.Receiver == Genesis:
		return fieldError("receiver", "is GENESIS (%s), which cannot receive tokens", Genesis)
	}

	if err := r.checkData(); err != nil {
		return err
	}
	if err := r.checkByType(); err != nil {
		return err
	}
	if err := r.checkExcused(); err != nil {
		return err
	}

	for _, f := range bodyFields[r.Type] {
		if v, ok := r.pointerTo(f).(*uint64); ok && (*v < r.minimum(f) || *v > MaxAmount) {
			return fieldError(fieldNames[f], "is %d: it must be an integer from %d to %d", *v, r.minimum(f), MaxAmount)
		}
	}

	return nil
}

func (r *Record) checkData() error {
	switch {
	case len(r.Data) == 0:
		return nil
	case r.Type != Transfer:
		return fieldError("data", "is not allowed: only transfers have it")
	case r.Sender.Kind != Keyed:
		return fieldError("data", "is not allowed in an unsigned record: send it from an account with a key")
	case len(r.Data) > MaxDataBytes:
		return fieldError("data", "has %d bytes: ledger.maxDataBytes allows at most %d on any network, so send a hash",
			len(r.Data), MaxDataBytes)
	}

	return nil
}

func (r *Record) checkByType() error {
	switch r.Type {
	case Reading:
		if r.Sender == Genesis {
			return fieldError("author", "is GENESIS (%s), which cannot have readings", Genesis)
		}
	case StakeChange:
		if r.CommissionPercent > 100 {
			return fieldError("commissionPercent", "is %d: it must be an integer from 0 to 100", r.CommissionPercent)
		}
		return CheckName(r.Name)
	case Delegate, Undelegate:
		return r.checkDelegation()
	case Equivocation:
		return r.DoubleSign.check()
	case Signers:
		return r.checkCertificate()
	}

	return nil
}

func (r *Record) checkDelegation() error {
	switch {
	case r.Sender.Kind != Keyed:
		return fieldError("sender", "is %s: only an account with a key (64 hex digits) can %s", r.Sender, r.Type)
	case r.All && r.Type == Delegate:
		return fieldError("all", "is not allowed: a delegation needs an amount")
	case r.All && r.Amount != 0:
		return fieldError("amount", "is %d, and all is true: set only one of them", r.Amount)
	}

	return nil
}

func (r *Record) checkCertificate() error {
	c := r.Certificate
	switch {
	case c == nil:
		return nil
	case c.Height != r.Height:
		return fieldError("certificate", "is of height %d: it must be of height %d", c.Height, r.Height)
	case len(c.Signatures) == 0 || len(c.Signatures) > MaxValidators:
		return fieldError("certificate", "has %d signatures: it must have 1 to %d", len(c.Signatures), MaxValidators)
	}

	for i, s := range c.Signatures[1:] {
		if bytes.Compare(c.Signatures[i].Validator[:], s.Validator[:]) >= 0 {
			return fieldError("certificate", "has signer %s twice, or not in ascending order", s.Validator.Short())
		}
	}

	return nil
}

func (r *Record) checkExcused() error {
	switch {
	case len(r.Excused) == 0:
		return nil
	case r.Type != Signers || r.Certificate == nil:
		return fieldError("excused", "is not allowed: only a record of type signers with a certificate has it")
	case len(r.Excused)+len(r.Certificate.Signatures) > MaxValidators:
		return fieldError("excused", "has %d keys: with the %d signers, there must be at most %d",
			len(r.Excused), len(r.Certificate.Signatures), MaxValidators)
	}

	for i, key := range r.Excused {
		if i > 0 && bytes.Compare(r.Excused[i-1][:], key[:]) >= 0 {
			return fieldError("excused", "has validator %s twice, or not in ascending order", key.Short())
		}

		isItsSignature := func(s CertificateSignature) bool { return s.Validator == key }
		if slices.ContainsFunc(r.Certificate.Signatures, isItsSignature) {
			return fieldError("excused", "has %s, which is in the certificate: list it only there", key.Short())
		}
	}

	return nil
}
