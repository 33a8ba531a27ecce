package inspect_test

import (
	"context"
	"io"
	"testing"

	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/internal/testkits/polltest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func account(i byte) types.Account { return types.KeyedAccount(types.PublicKey{i}) }

// Each block changes the nonce of payer, and the balance of payee.
var idle, payer, payee = account(1), account(2), account(3)

// stateNode reports the state of its newest block.
type stateNode struct {
	*polltest.Node
	height uint64
	growth uint64 // blocks between two reads
	reads  int
	err    error
}

func (n *stateNode) read() (height uint64) {
	height = n.height
	n.height += n.growth
	n.reads++

	return height
}

func stateOf(a types.Account, height uint64) (balance, nonce uint64) {
	switch a {
	case payer:
		return 1, height
	case payee:
		return height, 0
	}

	return 1, 0
}

func (n *stateNode) Balance(_ context.Context, a types.Account) (message.Balance, error) {
	b := message.Balance{Account: a, Head: n.read()}
	b.Balance, b.Nonce = stateOf(a, b.Head)

	return b, n.err
}

func (n *stateNode) Delegations(context.Context, types.Account) (message.Delegations, error) {
	return message.Delegations{Delegations: []message.Delegation{{Tokens: 7}}, Head: n.read()}, nil
}

// indexedNode also has the history of accounts.
type indexedNode struct {
	*stateNode
	history    []message.CommittedRecord
	historyErr error
}

func (n indexedNode) Do(_ context.Context, _ message.Op, _, into any) error {
	into.(*message.History).Records = n.history
	return n.historyErr
}

// withHead returns a network at height 5 whose head responds to queries as a client does.
func withHead(client func(*polltest.Node) poll.Client) *script {
	s := newScript(5)
	s.Clients["v1"] = client(s.Nodes["v1"]) // the first with which more than a third of the stake has the height

	return s
}

func (n *stateNode) extend(base *polltest.Node) poll.Client {
	n.Node = base
	return n
}

func TestAccountsAreOfOneHeight(t *testing.T) {
	for name, tt := range map[string]struct {
		a, b   types.Account
		node   stateNode
		height uint64 // 0: the state is torn
		reads  int
	}{
		"one pass suffices on an idle chain":          {payer, payee, stateNode{}, 5, 2},
		"a second pass shows that nothing changed":    {idle, idle, stateNode{growth: 1}, 7, 4},
		"an account that changes is then read first":  {idle, payer, stateNode{growth: 1}, 9, 6},
		"ten passes fail if two change between reads": {payer, payee, stateNode{growth: 1}, 0, 20},
		"an error ends the reads":                     {idle, idle, stateNode{err: io.EOF}, 0, 1},
	} {
		t.Run(name, func(t *testing.T) {
			accounts := map[string]types.Account{"a": tt.a, "b": tt.b}
			tt.node.height = 5

			l := withHead(tt.node.extend).ledger(nettest.LedgerOrders{Accounts: accounts})
			isTorn := tt.height == 0
			if l.StateHeight != tt.height || l.IsTorn != isTorn || (len(l.Accounts) == 0) != isTorn || tt.node.reads != tt.reads {
				t.Errorf("got %+v after %d reads, want height %d after %d", l, tt.node.reads, tt.height, tt.reads)
			}

			for key, got := range l.Accounts {
				if balance, nonce := stateOf(accounts[key], tt.height); got.Balance.Balance != balance || got.Balance.Nonce != nonce {
					t.Errorf("%s is %+v, want balance %d and nonce %d", key, got.Balance, balance, nonce)
				}
			}
		})
	}
}

func TestDelegationsAreReadOnlyWithStaking(t *testing.T) {
	s := withHead((&stateNode{height: 5}).extend)
	orders := nettest.LedgerOrders{Accounts: map[string]types.Account{"a": idle}}

	if l := s.ledger(orders); l.Accounts["a"].Delegations != nil {
		t.Errorf("without staking: got %+v", l)
	}

	s.ChangeAll(polltest.EnableStaking)
	if l := s.ledger(orders); len(l.Accounts["a"].Delegations) != 1 || l.Staking != nil {
		t.Errorf("with staking: got %+v, want a delegation and no pools", l)
	}
}

func TestPoolsCanBeOrderedWithoutAccounts(t *testing.T) {
	s := newScript(5)

	if l := s.ledger(nettest.LedgerOrders{Staking: true}); l.Staking == nil || l.StateHeight != 5 || l.Accounts != nil {
		t.Errorf("got %+v", l)
	}
	if l := s.ledger(nettest.LedgerOrders{}); l.Staking != nil || l.StateHeight != 0 || l.IsTorn {
		t.Errorf("without orders: got %+v", l)
	}
}

func TestLastRecordOfAnAccount(t *testing.T) {
	at := func(height uint64) []message.CommittedRecord { return []message.CommittedRecord{{Height: height}} }

	for name, tt := range map[string]struct {
		node    indexedNode
		isKnown bool
	}{
		"before the state": {indexedNode{history: at(4)}, true},
		"at its height":    {indexedNode{history: at(5)}, true},
		"after it":         {indexedNode{history: at(6)}, false},
		"no record":        {indexedNode{}, false},
		"an error":         {indexedNode{history: at(4), historyErr: io.EOF}, false},
	} {
		s := withHead(func(base *polltest.Node) poll.Client {
			tt.node.stateNode = &stateNode{Node: base, height: 5}
			return tt.node
		})

		got, isRead := s.ledger(nettest.LedgerOrders{Accounts: map[string]types.Account{"a": idle}}).Accounts["a"]
		if !isRead || (got.LastRecord != nil) != tt.isKnown {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}
