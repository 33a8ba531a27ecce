package types

import "fmt"

// Optional fields of version 2 have their own type numbers in the encoding. A record without them
// keeps the encoding and the id that it has in version 1.
const (
	transferWithData     RecordType = 6
	stakeChangeWithTerms RecordType = 7
)

// extendedTypes has the number in the encoding of the types with optional fields.
var extendedTypes = [1 << 8]RecordType{Transfer: transferWithData, StakeChange: stakeChangeWithTerms}

// encodedType returns the first byte of the encoding, which selects the row of bodyFields.
func (r *Record) encodedType() RecordType {
	switch {
	case r.Type == Transfer && len(r.Data) > 0:
		return transferWithData
	case r.Type == StakeChange && (r.CommissionPercent > 0 || r.Maintenance):
		return stakeChangeWithTerms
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
		d.fail("record type %d: it must be 1 to %d", encoded, Signers)
	case encoded == transferWithData:
		r.Type = Transfer
	case encoded == stakeChangeWithTerms:
		r.Type = StakeChange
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
