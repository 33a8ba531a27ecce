package admin

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/posnet/posnet/internal/control/mining"
)

// TestDirEnv is the variable in which posnet test passes the parent of its network's directory to the user's command.
// POSNET_DIR would also redirect the networks that the command starts.
const TestDirEnv = "POSNET_TEST_DIR"

// serveMining mines for as long as the client stays connected.
func serveMining(mine mining.Func) http.HandlerFunc {
	return serveProgress(func(r *http.Request, report func(mining.Progress)) error {
		blocks, err := strconv.ParseUint(r.FormValue("blocks"), 10, 64)
		if err != nil {
			return err
		}

		return mine(r.Context(), blocks, report)
	})
}

// Mine is a mining.Func.
func (n *Network) Mine(ctx context.Context, blocks uint64, report func(mining.Progress)) error {
	return follow(ctx, n, fmt.Sprintf("/mine?blocks=%d", blocks), report)
}

// serveAdvance has a path of its own, because an older posnet up would ignore another parameter of serveMining.
func serveAdvance(advance mining.AdvanceFunc) http.HandlerFunc {
	return serveProgress(func(r *http.Request, report func(mining.Progress)) error {
		blocks, err := strconv.ParseUint(r.FormValue("blocks"), 10, 64)
		if err != nil {
			return err
		}
		by, err := strconv.ParseInt(r.FormValue("nanoseconds"), 10, 64)
		if err != nil {
			return err
		}

		return advance(r.Context(), time.Duration(by), blocks, report)
	})
}

// Advance is a mining.AdvanceFunc.
func (n *Network) Advance(ctx context.Context, by time.Duration, blocks uint64, report func(mining.Progress)) error {
	return follow(ctx, n, fmt.Sprintf("/advance?blocks=%d&nanoseconds=%d", blocks, by.Nanoseconds()), report)
}
