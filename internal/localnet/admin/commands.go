package admin

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"sync"
)

// UpEnv is the variable in which posnet up passes the Info of its network, as JSON, to the user's command. It is inherited
// by a posnet test within that command, so a helper uses it only if its nodes are those of POSNET_URLS.
const UpEnv = "POSNET_UP"

// CommandResult is what a command would have printed and returned as a process.
type CommandResult struct {
	Stdout   string `json:"stdout"`
	Stderr   string `json:"stderr"`
	ExitCode int    `json:"exitCode"`
}

// CommandFunc runs a command of posnet within the process of a network. The helpers for tests use it, because to start a
// process takes several times as long as to mine a block. It ends early if the helper disconnects.
type CommandFunc func(ctx context.Context, args []string) CommandResult

// serveCommand handles a request such as POST /run?arg=mine&arg=5.
func (h Handlers) serveCommand(r *http.Request) (any, error) {
	query, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		message := fmt.Sprintf("Error: cannot read the arguments, whose limit is 10,000 words: %v\n", err)
		return CommandResult{Stderr: message, ExitCode: 2}, nil
	}

	return h.Command(context.WithValue(r.Context(), hostedKey{}, h), query["arg"]), nil
}

// hostedKey marks the context of a CommandFunc.
type hostedKey struct{}

// Host returns the network within whose process a command runs. To find it and connect to it takes as long as to mine a block.
func Host(ctx context.Context) (_ Handlers, isHosted bool) {
	h, isHosted := ctx.Value(hostedKey{}).(Handlers)

	return h, isHosted
}

// holdUntilAccepted keeps a hosted command from ending while its request is on its way. A helper interrupts the command,
// waits for its end, and reverts: an abandoned request could then change the reverted chain.
// The returned context ends with ctx, but only after accept was called. Other commands get ctx itself.
func holdUntilAccepted(ctx context.Context) (_ context.Context, accept func()) {
	if _, isHosted := Host(ctx); !isHosted {
		return ctx, func() {}
	}

	held, cancel := context.WithCancel(context.WithoutCancel(ctx))
	return held, sync.OnceFunc(func() { context.AfterFunc(ctx, cancel) })
}
