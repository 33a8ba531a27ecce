package loadgen

import (
	"context"
	"errors"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// rateLimitDelay is the pause after a node has rejected a query as one too many. By default, it allows 200 more by then.
const rateLimitDelay = 20 * time.Millisecond

// readBalance returns the balance of an account. It retries while the connection exceeds the node's rate limit, which
// a fast host reaches with tens of thousands of accounts.
func readBalance(ctx context.Context, c *client.Client, account types.Account) (message.Balance, error) {
	for {
		balance, err := c.Balance(ctx, account)

		rejection, isRejected := errors.AsType[*client.Error](err)
		isRateLimited := isRejected && rejection.Status == message.StatusTooManyRequests
		if !isRateLimited || !pause.For(ctx, rateLimitDelay) {
			return balance, err
		}
	}
}
