package client

import (
	"encoding/json"
	"fmt"

	"github.com/posnet/posnet/node/types"
)

// Pending is a record whose outcome is not known yet. It can be stored as JSON, and contains no secret.
type Pending struct {
	NetworkID types.Hash    `json:"networkId"`
	Height    uint64        `json:"height"` // no block up to this height has the record, or uses its nonce
	Record    *types.Record `json:"record"`
	Reverts   uint32        `json:"reverts,omitempty"` // of the network when the record was made
}

// MarshalJSON writes the time t of the record as a string. A store could round a number, and the copy would be another
// record: in a mint, no signature reveals that. json.Unmarshal reads both forms.
func (p Pending) MarshalJSON() ([]byte, error) {
	type plain Pending // without this method
	stored := struct {
		plain
		Record map[string]json.RawMessage `json:"record"`
	}{plain: plain(p)}

	record, err := json.Marshal(p.Record)
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(record, &stored.Record); err != nil {
		return nil, err
	}

	if t, isTimed := stored.Record["t"]; isTimed {
		stored.Record["t"] = fmt.Appendf(nil, `"%s"`, t)
	}
	return json.Marshal(stored)
}
