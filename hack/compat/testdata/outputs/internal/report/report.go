// Package report stands for a package that does not use Cobra.
package report

import (
	"encoding/json"
	"fmt"
)

// Line is encoded by a method.
type Line struct{ text string }

// JSON returns an object with the message.
func (l Line) JSON() string {
	fields := map[string]any{"msg": l.text}
	fields["node"] = "alice"

	text, _ := json.Marshal(fields)
	return string(text)
}

// Record has a different field for each kind.
type Record struct{ Kind, Amount uint8 }

// MarshalJSON implements json.Marshaler.
func (r Record) MarshalJSON() ([]byte, error) {
	return fmt.Appendf(nil, `{"%s":%d}`, []string{"amount", "stake"}[r.Kind], r.Amount), nil
}
