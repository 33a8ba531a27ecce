package localnet

import (
	"context"
	"net/http"
)

// CommandResult is what a command would have printed and returned as a process.
type CommandResult struct {
	Stdout   string `json:"stdout"`
	Stderr   string `json:"stderr"`
	ExitCode int    `json:"exitCode"`
}

// CommandFunc runs a command of posnet within the process of a network. The helpers for tests use it, because to start a
// process takes several times as long as to mine a block. It ends early if the helper disconnects.
type CommandFunc func(ctx context.Context, args []string) CommandResult

// serve handles a request such as POST /run?arg=mine&arg=5.
func (f CommandFunc) serve(r *http.Request) (any, error) {
	return f(r.Context(), r.URL.Query()["arg"]), nil
}
