package client

import (
	"testing"
	"time"

	"github.com/posnet/posnet/node/rpc/message"
)

// An exact budget refuses a transfer without a new read of the pool. So anything that can have brought tokens must end it.
func TestBudgetIsExactOnlyWhileNothingChanges(t *testing.T) {
	type call struct {
		conn    *connection
		account message.Balance
		since   time.Time
	}
	conn, readAt := new(connection), time.Unix(1000, 0)
	account := message.Balance{Account: AccountOf("shop"), Balance: 50, Nonce: 3, PendingNonce: 4, Head: 7}

	for name, tt := range map[string]struct {
		change  func(*call)
		isExact bool
	}{
		"no change":             {func(*call) {}, true},
		"a block with income":   {func(c *call) { c.account.Head, c.account.Balance = 8, 90 }, false},
		"an uncounted record":   {func(c *call) { c.account.PendingNonce++ }, false},
		"another account":       {func(c *call) { c.account.Account = AccountOf("bank") }, false},
		"another connection":    {func(c *call) { c.conn = new(connection) }, false},
		"a call after the read": {func(c *call) { c.since = readAt.Add(time.Second) }, false},
		"a call at the read":    {func(c *call) { c.since = readAt }, false},
	} {
		b := budget{conn: conn, account: account, nonce: account.PendingNonce, tokens: 20, poolReadAt: readAt}
		c := call{conn: conn, account: account, since: readAt.Add(-time.Second)}
		tt.change(&c)

		if got := b.renew(c.conn, c.account, c.since); got != tt.isExact {
			t.Errorf("%s: the budget is exact: %v, want %v", name, got, tt.isExact)
		}
	}
}
