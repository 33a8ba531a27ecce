package types

import (
	"bytes"
	"cmp"
	"encoding"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"

	"github.com/posnet/posnet/internal/basics/jsonscan"
)

// UnmarshalJSON parses a record sent by a client. It rejects unknown, missing, duplicate
// and invalid fields. Most errors are a *FieldError. An open record may lack t: the node
// then sets Time and calls Finalize. All other records are already finalized. The record
// does not share b.
func (r *Record) UnmarshalJSON(b []byte) error {
	var m rawFields
	if err := m.scan(b); err != nil {
		return err
	}
	return r.parse(&m)
}

func (r *Record) parse(m *rawFields) error {
	kind, err := m.recordType()
	if err != nil {
		return err
	}
	*r = Record{Type: kind}
	if err := r.parseBody(m); err != nil {
		return err
	}
	timed := m[fieldT] != nil
	if timed || r.signed() {
		if err := m.parse(fieldT, &r.Time, 0); err != nil {
			return err
		}
	}
	if r.signed() {
		err = cmp.Or(m.parse(fieldNonce, &r.Nonce, 0), m.parse(fieldSignature, &r.Signature, 0))
	} else {
		err = cmp.Or(m.reject(fieldNonce, "only signed records have one"), m.reject(fieldSignature, "an open account has no key"))
	}
	if err != nil {
		return err
	}
	if err := r.ValidateBasic(); err != nil {
		return err
	}
	if r.signed() || timed || r.IsSystem() {
		r.Finalize()
	}
	return nil
}

func (r *Record) parseBody(m *rawFields) error {
	if err := r.parseOptional(m); err != nil {
		return err
	}

	for _, f := range bodyFields[r.Type] {
		if f.optional() || m[f] == nil && r.omitted(f) {
			continue
		}
		if err := m.parse(f, r.pointerTo(f), r.minimum(f)); err != nil {
			return err
		}
	}

	for f := fieldSender; f <= fieldCertificate; f++ {
		if m[f] == nil {
			continue // only fields of other types remain
		}
		if err := m.reject(f, "a "+r.Type.String()+" has none"); err != nil {
			return err
		}
	}

	return nil
}

// rawFields holds the raw JSON value of each field of a record, nil if it is missing.
type rawFields [fieldCount][]byte

func (m *rawFields) scan(b []byte) error {
	err := jsonscan.Object(b, m.set)
	if errors.Is(err, jsonscan.ErrSyntax) {
		return notRecordError(b)
	}
	return err
}

func (m *rawFields) set(name, value []byte) error {
	f := fieldType
	for f < fieldCount && fieldNames[f] != string(name) {
		f++
	}
	switch {
	case f == fieldCount:
		return fmt.Errorf("is not a record: unknown field %q", truncate(string(name)))
	case m[f] != nil:
		return fieldError(fieldNames[f], "is duplicated")
	case (value[0] != '"' || f >= fieldPrevHash) && !json.Valid(value): // parse validates other strings
		return jsonscan.ErrSyntax
	}
	m[f] = value
	return nil
}

// notRecordError describes why b is not a JSON object.
func notRecordError(b []byte) error {
	if err := json.Unmarshal(b, new(json.RawMessage)); err != nil {
		return fmt.Errorf("is not a record: %w", err)
	}
	return fmt.Errorf("is not a record: it must be a JSON object, not %s", truncate(string(bytes.TrimSpace(b))))
}

func (m *rawFields) recordType() (RecordType, error) {
	raw := m[fieldType]
	if raw == nil {
		return Transfer, nil
	}
	if raw[0] == '"' {
		name, err := jsonscan.Unquote(raw)
		for t, known := range &recordNames {
			if err == nil && len(name) > 0 && string(name) == known {
				return RecordType(t), nil
			}
		}
	}
	return 0, fieldError("type", `is %s: it must be "transfer", "reading", "stake", "entry" or "leave", `+
		`or with staking "delegate", "undelegate" or "unjail"`, truncate(string(raw)))
}

// parse removes a field from m and parses it into v, which points to a field of a record. minimum
// applies to integers.
func (m *rawFields) parse(f field, v any, minimum uint64) error {
	raw := m[f]
	m[f] = nil
	var err error
	switch v := v.(type) {
	case *uint64:
		if raw == nil {
			return fieldError(fieldNames[f], "is missing: it must be an integer from %d to %d", minimum, MaxAmount)
		}
		*v, err = ParseInteger(string(raw), minimum)
	case *Time:
		if raw == nil {
			return fieldError(fieldNames[f], "is missing: a signed record must have a time in seconds since 1970")
		}
		*v, err = parseRecordTime(raw)
	case *[]byte:
		*v, err = parseHex(raw)
	case *bool:
		*v, err = parseBool(raw)
	case **DoubleSign, **Certificate, *[]PublicKey:
		err = parseObject(raw, v)
	default:
		err = parseString(raw, v)
	}
	if err != nil {
		return fieldError(fieldNames[f], "%v", err)
	}
	return nil
}

// parseRecordTime also accepts the number in a string, because many JSON libraries round it to a float.
func parseRecordTime(raw []byte) (Time, error) {
	if raw[0] != '"' {
		return ParseTime(string(raw))
	}

	if text, err := jsonscan.Unquote(raw); err == nil {
		if t, err := ParseTime(string(text)); err == nil {
			return t, nil
		}
	}

	return 0, fmt.Errorf(`is %s: it must be seconds since 1970 with at most nine decimals, such as "1700000000.5"`,
		truncate(string(raw)))
}

func parseString(raw []byte, v any) error {
	if raw == nil {
		return errors.New("is missing")
	}
	if raw[0] != '"' {
		return fmt.Errorf("is %s: it must be a string", truncate(string(raw)))
	}
	text, err := jsonscan.Unquote(raw)
	if err != nil {
		return fmt.Errorf("is not a valid JSON string: %w", err)
	}
	if s, ok := v.(*string); ok {
		*s = string(text)
		return nil
	}
	if err := v.(encoding.TextUnmarshaler).UnmarshalText(text); err != nil {
		return fmt.Errorf("is invalid: %w", err)
	}
	return nil
}

// reject returns an error if a field is present and not null.
func (m *rawFields) reject(f field, why string) error {
	if raw := m[f]; raw != nil && string(raw) != "null" {
		return fieldError(fieldNames[f], "is not allowed: %s", why)
	}
	return nil
}

// RecordView is the form in which a node returns records. It adds t and prev_hash to the
// fields of the record, and id and time on request.
type RecordView struct {
	*Record
	PrevRecordID Hash // null for the first record of a block and in the pool
	WithID       bool
	WithTime     bool // t as a string: JavaScript numbers have only 16 significant digits
}

// MarshalJSON implements json.Marshaler.
func (v RecordView) MarshalJSON() ([]byte, error) { return v.AppendJSON(make([]byte, 0, 512)), nil }

// UnmarshalJSON parses the output of MarshalJSON. The id is computed from the record: the one in b
// only sets WithID.
func (v *RecordView) UnmarshalJSON(b []byte) error {
	var m rawFields
	if err := m.scan(b); err != nil {
		return err
	}
	*v = RecordView{Record: &Record{}, WithID: m[fieldID] != nil, WithTime: m[fieldTime] != nil}
	if prev := m[fieldPrevHash]; prev != nil && string(prev) != "null" {
		if err := m.parse(fieldPrevHash, &v.PrevRecordID, 0); err != nil {
			return err
		}
	}
	return v.Record.parse(&m)
}

// AppendJSON appends the output of MarshalJSON to b.
func (v RecordView) AppendJSON(b []byte) []byte {
	b = append(b, '{')
	b = v.appendFields(b)
	b = append(b, `,"t":`...)
	b = append(b, v.Time.String()...)
	b = append(b, `,"prev_hash":`...)
	if v.PrevRecordID.IsZero() {
		b = append(b, "null"...)
	} else {
		b = appendHex(b, v.PrevRecordID[:])
	}
	if v.WithID {
		b = appendHex(append(b, `,"id":`...), v.id[:])
	}
	if v.WithTime {
		b = fmt.Appendf(b, `,"time":"%d.%09d"`, v.Time/1e9, v.Time%1e9)
	}
	return append(b, '}')
}

// MarshalJSON returns the record as a client sends it. t is omitted on open records without
// a time.
func (r *Record) MarshalJSON() ([]byte, error) {
	b := append(make([]byte, 0, 512), '{')
	b = r.appendFields(b)
	if r.Time != 0 || r.signed() || r.raw != nil {
		b = append(b, `,"t":`...)
		b = append(b, r.Time.String()...)
	}
	return append(b, '}'), nil
}

func (r *Record) appendFields(b []byte) []byte {
	if r.Type != Transfer {
		b = appendString(append(b, `"type":`...), r.Type.String())
	}
	for _, f := range bodyFields[r.encodedType()] {
		if r.omitted(f) {
			continue
		}

		b = appendName(b, fieldNames[f])
		switch v := r.pointerTo(f).(type) {
		case *Account:
			if v.Kind == Keyed {
				b = appendHex(b, v.id[:])
			} else {
				b = appendString(b, v.String())
			}
		case *PublicKey:
			b = appendHex(b, v[:])
		case *string:
			b = appendString(b, *v)
		case *uint64:
			b = strconv.AppendUint(b, *v, 10)
		case *[]byte:
			b = appendHex(b, *v)
		case *bool:
			b = strconv.AppendBool(b, *v)
		case **DoubleSign:
			b = appendObject(b, *v)
		case **Certificate:
			b = appendObject(b, *v)
		case *[]PublicKey:
			b = appendObject(b, *v)
		}
	}
	if r.signed() {
		b = strconv.AppendUint(append(b, `,"nonce":`...), r.Nonce, 10)
		b = appendHex(append(b, `,"signature":`...), r.Signature[:])
	}
	return b
}

func appendHex(b, value []byte) []byte { return append(hex.AppendEncode(append(b, '"'), value), '"') }

// appendString appends a value that needs no escaping: a UUID, a validator name or a record type.
func appendString(b []byte, value string) []byte {
	return append(append(append(b, '"'), value...), '"')
}

func appendName(b []byte, name string) []byte {
	if b[len(b)-1] != '{' {
		b = append(b, ',')
	}
	return append(appendString(b, name), ':')
}
