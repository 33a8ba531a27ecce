package types

import "fmt"

// Optional fields have their own type numbers in the encoding. A record without them keeps the encoding
// and the id that it has in earlier versions.
const (
	transferWithData     RecordType = 6
	stakeChangeWithTerms RecordType = 7
	signersWithExcuses   RecordType = 13
)

// extendedTypes has the number in the encoding of the types with optional fields.
var extendedTypes = [1 << 8]RecordType{
	Transfer: transferWithData, StakeChange: stakeChangeWithTerms, Signers: signersWithExcuses,
}

// encodedType returns the first byte of the encoding, which selects the row of bodyFields.
func (r *Record) encodedType() RecordType {
	switch {
	case r.Type == Transfer && len(r.Data) > 0:
		return transferWithData
	case r.Type == StakeChange && (r.CommissionPercent > 0 || r.Maintenance):
		return stakeChangeWithTerms
	case r.Type == Signers && len(r.Excused) > 0:
		return signersWithExcuses
	}

	return r.Type
}

func (r *Record) encodeBody(e *Encoder) {
	encoded := r.encodedType()
	e.Uint8(uint8(encoded))
	e.Uint64(uint64(r.Time))

	for _, f := range bodyFields[encoded] {
		switch v := r.pointerTo(f).(type) {
		case *Account:
			e.account(*v)
		case *PublicKey:
			e.Fixed(v[:])
		case *string:
			e.Bytes([]byte(*v))
		case *uint64:
			e.Uint64(*v)
		case *[]byte:
			e.Bytes(*v)
		case *bool:
			e.flag(*v)
		case **DoubleSign:
			e.doubleSign(*v)
		case **Certificate:
			e.optionalCertificate(*v)
		case *[]PublicKey:
			e.validatorKeys(*v)
		}
	}

	if r.signed() {
		e.Uint64(r.Nonce)
	}
}

// DecodeRecord decodes a record and checks formats and ranges, but not the signature. The
// record shares raw, which must not change afterwards.
func DecodeRecord(raw []byte) (*Record, error) {
	if len(raw) > MaxSystemRecordBytes {
		return nil, fmt.Errorf("record of %d bytes: at most %d are allowed", len(raw), MaxSystemRecordBytes)
	}

	d := NewDecoder(raw)
	r := &Record{}
	r.decodeBody(d)
	if r.signed() {
		r.Nonce = d.Uint64()
		d.Fixed(r.Signature[:])
	}

	if err := d.Finish(); err != nil {
		return nil, err
	}
	if err := r.ValidateBasic(); err != nil {
		return nil, err
	}

	r.raw = raw
	r.id = SumHash(raw)
	return r, nil
}

func (r *Record) decodeBody(d *Decoder) {
	encoded := RecordType(d.Uint8())
	r.Time = Time(d.Uint64())

	switch {
	case bodyFields[encoded] == nil:
		d.fail("record type %d: it must be 1 to %d", encoded, signersWithExcuses)
	case encoded == transferWithData:
		r.Type = Transfer
	case encoded == stakeChangeWithTerms:
		r.Type = StakeChange
	case encoded == signersWithExcuses:
		r.Type = Signers
	default:
		r.Type = encoded
	}

	for _, f := range bodyFields[encoded] {
		switch v := r.pointerTo(f).(type) {
		case *Account:
			*v = d.account()
		case *PublicKey:
			d.Fixed(v[:])
		case *string:
			*v = string(d.Bytes(MaxNameBytes))
		case *uint64:
			*v = d.Uint64()
		case *[]byte:
			*v = d.Bytes(MaxDataBytes)
		case *bool:
			*v = d.flag()
		case **DoubleSign:
			*v = d.doubleSign()
		case **Certificate:
			*v = d.optionalCertificate()
		case *[]PublicKey:
			*v = d.validatorKeys()
		}
	}

	// Otherwise one signature would be valid for two encodings with different ids.
	if r.encodedType() != encoded {
		d.fail("record type %d without its optional fields: it must be encoded as type %d", encoded, r.Type)
	}
}

func (e *Encoder) flag(set bool) {
	if set {
		e.Uint8(1)
	} else {
		e.Uint8(0)
	}
}

func (d *Decoder) flag() bool {
	v := d.Uint8()
	if v > 1 {
		d.fail("boolean of value %d: it must be 0 or 1", v)
	}

	return v == 1
}

func (e *Encoder) validatorKeys(keys []PublicKey) {
	e.Uint32(uint32(len(keys)))
	for i := range keys {
		e.Fixed(keys[i][:])
	}
}

func (d *Decoder) validatorKeys() []PublicKey {
	keys := make([]PublicKey, d.Count(len(PublicKey{}), MaxValidators))
	for i := range keys {
		d.Fixed(keys[i][:])
	}

	return keys
}

// optionalCertificate appends a certificate as a byte string, which is empty for nil.
func (e *Encoder) optionalCertificate(c *Certificate) {
	if c == nil {
		e.Bytes(nil)
	} else {
		e.Bytes(c.Encode())
	}
}

func (d *Decoder) optionalCertificate() *Certificate {
	raw := d.Bytes(MaxSystemRecordBytes)
	if len(raw) == 0 {
		return nil
	}

	c, err := DecodeCertificate(raw)
	if err != nil {
		d.fail("certificate: %w", err)
	}

	return c
}
