package inspect

import (
	"context"
	"maps"
	"math"
	"reflect"
	"slices"

	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// maxStatePasses limits the attempts to read all values at one height. The next poll tries again.
const maxStatePasses = 10

// reading is a value of the ledger's state. Nodes report those only for their newest block.
type reading struct {
	read func() (value any, height uint64, err error)

	value    any
	from, to uint64 // the heights of the newest reads that have all returned the value
	changes  int
}

// readAtOneHeight reads values again and again, until there is a height at which it knows all of them. A value that
// two reads return has not changed between them: an account that pays gets another nonce.
func readAtOneHeight(readings []*reading) (height uint64, ok bool) {
	for range maxStatePasses {
		from, to := uint64(0), uint64(math.MaxUint64)
		for _, r := range readings {
			value, at, err := r.read()
			if err != nil {
				return 0, false
			}

			if !reflect.DeepEqual(value, r.value) {
				r.value, r.from = value, at
				r.changes++
			}
			r.to = at
			from, to = max(from, r.from), min(to, r.to)
		}

		if from <= to {
			return to, true
		}

		// Values that change with each block must be read within one.
		slices.SortStableFunc(readings, func(a, b *reading) int { return b.changes - a.changes })
	}

	return 0, false
}

// readState adds the ordered accounts and pools to a ledger: all of one height, or none.
func readState(ctx context.Context, c poll.Client, last poll.View, o nettest.LedgerOrders, l *nettest.Ledger) {
	var readings []*reading
	add := func(read func() (any, uint64, error)) { readings = append(readings, &reading{read: read}) }

	accounts := map[string]*nettest.Account{}
	for _, name := range slices.Sorted(maps.Keys(o.Accounts)) {
		account := &nettest.Account{}
		accounts[name] = account

		add(func() (any, uint64, error) {
			b, err := c.Balance(ctx, o.Accounts[name])
			account.Balance = b
			return [2]uint64{b.Balance, b.Nonce}, b.Head, err
		})
		if last.Head.Status.Params.Staking.Enabled() {
			add(func() (any, uint64, error) {
				list, err := c.Delegations(ctx, o.Accounts[name])
				account.Delegations = list.Delegations
				return list.Delegations, list.Head, err
			})
		}
	}

	var pools *message.Staking
	if o.Staking {
		add(func() (any, uint64, error) {
			s, err := c.Staking(ctx)
			pools = &s
			return s.Head, s.Head, err // the uptimes change with each block
		})
	}

	height, ok := readAtOneHeight(readings)
	if !ok {
		l.IsTorn = true
		return
	}

	l.StateHeight = height
	l.Staking = pools
	for name, account := range accounts {
		account.LastRecord = readLastRecord(ctx, c, o.Accounts[name], height)
		l.Accounts[name] = *account
	}
}

// readLastRecord returns the newest record of an account, unless that is above a height; nil: it is not known.
func readLastRecord(ctx context.Context, c poll.Client, account types.Account, height uint64) *message.CommittedRecord {
	caller, ok := c.(Caller)
	if !ok {
		return nil
	}

	var history message.History
	err := caller.Do(ctx, message.OpHistory, arguments{"account": account, "limit": 1}, &history)
	if err != nil || len(history.Records) == 0 || history.Records[0].Height > height {
		return nil
	}

	return &history.Records[0]
}
