package admin

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
)

// Settings are a change of a running network.
type Settings struct {
	Edits  []json.RawMessage `json:"edits"`            // parts of a spec, which are merged in this order
	Remove []string          `json:"remove,omitempty"` // names in spec.validators, which are removed after the edits
	Reset  bool              `json:"reset"`            // start a new chain with them
	NoWait bool              `json:"noWait,omitempty"` // return when the network has accepted them

	IsOfTest bool `json:"ofTest,omitempty"` // a helper for tests has sent them, which has no flags and no user who reads the progress
}

// ResetAdvice ends the error for settings that need a new chain.
const ResetAdvice = "to delete the current one, add --reset to this command"

// SetProgress is a report on settings that the network has accepted.
type SetProgress struct {
	State   string   `json:"state"`             // what the change waits for
	Notices []string `json:"notices,omitempty"` // since the last report
}

// SetFunc changes the spec of a network, and returns when the change is in effect. After the first report, the change
// continues even if ctx ends.
type SetFunc func(ctx context.Context, s Settings, report func(SetProgress)) error

// serve handles a request to /edit.
func (f SetFunc) serve(r *http.Request, report func(SetProgress)) error {
	var s Settings
	if err := json.Unmarshal([]byte(r.FormValue("settings")), &s); err != nil {
		return fmt.Errorf("invalid settings: %w", err)
	}

	return f(r.Context(), s, report)
}

// Set is a SetFunc.
func (n *Network) Set(ctx context.Context, s Settings, report func(SetProgress)) error {
	_, s.IsOfTest = Host(ctx)
	text, err := json.Marshal(s)
	if err != nil {
		return err
	}
	query := url.Values{"settings": {string(text)}}.Encode()

	ctx, accept := holdUntilAccepted(ctx)

	return follow(ctx, n, "/edit?"+query, func(p SetProgress) {
		accept()
		report(p)
	})
}
