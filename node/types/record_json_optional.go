package types

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
)

// parseOptional parses the fields that a record of its type may omit. They come first, because they
// determine whether the amount may be 0.
func (r *Record) parseOptional(m *rawFields) error {
	for _, f := range bodyFields[max(r.Type, extendedTypes[r.Type])] {
		if !f.optional() || m[f] == nil || string(m[f]) == "null" {
			continue
		}
		if err := m.parse(f, r.pointerTo(f), 0); err != nil {
			return err
		}
	}

	if len(r.Excused) == 0 {
		r.Excused = nil // as in a decoded record
	}

	return nil
}

// omitted reports whether the JSON of the record lacks a field of its encoding.
func (r *Record) omitted(f field) bool {
	switch f {
	case fieldAmount:
		return r.Type == Undelegate && r.All && r.Amount == 0
	case fieldAll:
		return !r.All
	case fieldMaintenance:
		return !r.Maintenance
	case fieldCommissionPercent:
		return r.CommissionPercent == 0
	}

	return false
}

func parseHex(raw []byte) ([]byte, error) {
	var text string
	if err := parseString(raw, &text); err != nil || text == "" {
		return nil, err
	}

	data, err := hex.DecodeString(text)
	if err != nil {
		return nil, fmt.Errorf(`is %q: it must have two hex digits per byte, such as "6869" for hi`, truncate(text))
	}

	return data, nil
}

func parseBool(raw []byte) (bool, error) {
	if text := string(raw); text != "true" && text != "false" {
		return false, fmt.Errorf("is %s: it must be true or false", truncate(text))
	}

	return raw[0] == 't', nil
}

// maxObjectBytes limits the JSON of a certificate or of evidence, which takes up to 32 times as much memory
// when it is decoded. The largest certificate has 23 kB without white space.
const maxObjectBytes = 64 << 10

func parseObject(raw []byte, v any) error {
	if raw == nil {
		return errors.New("is missing")
	}
	if len(raw) > maxObjectBytes {
		return fmt.Errorf("has %d bytes: at most %d are allowed", len(raw), maxObjectBytes)
	}

	d := json.NewDecoder(bytes.NewReader(raw))
	d.DisallowUnknownFields()
	if err := d.Decode(v); err != nil {
		return fmt.Errorf("is invalid: %s", truncate(err.Error()))
	}

	return nil
}

func appendObject(b []byte, v any) []byte {
	object, _ := json.Marshal(v) // cannot fail with the field types of DoubleSign and Certificate
	return append(b, object...)
}
