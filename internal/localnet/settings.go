package localnet

import (
	"context"
	"encoding/json"
	"net/url"
)

// Settings are a change of a running network.
type Settings struct {
	Edits []json.RawMessage `json:"edits"` // parts of a spec, which are merged in this order
	Reset bool              `json:"reset"` // start a new chain with them
}

// Set changes the spec of the network, and returns when the change is in effect.
func (n *Network) Set(ctx context.Context, s Settings) error {
	text, err := json.Marshal(s)
	if err != nil {
		return err
	}

	return n.change(ctx, "/set?"+url.Values{"settings": {string(text)}}.Encode())
}
