package wallet

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// earnings are totals over all delegations of an account, including those that have ended.
type earnings struct {
	Earned uint64 `json:"earned"` // by rewards; a commission goes to the balance, and is no part of this
	Lost   uint64 `json:"lost"`   // by slashing
}

func (e earnings) String() string {
	return fmt.Sprintf("in total, earned %d tokens and lost %d to slashing", e.Earned, e.Lost)
}

// fetchEarnings derives the earnings of an account from its events, given the newest ones. It returns nil if the node lacks
// some, or if more than message.MaxEvents have moved tokens: the chain does not store what was paid for a delegation.
func fetchEarnings(ctx context.Context, c *endpoint.Connection, list message.Delegations, events accountEvents) (*earnings, error) {
	if events.EventsNext != "" {
		kinds := []message.EventKind{message.EventDeposit, message.EventRefund, message.EventPayout, message.EventSlash}
		filter := message.EventFilter{Account: list.Account, Kinds: kinds}

		var err error
		events, err = fetchAccountEvents(ctx, c, message.EventQuery{EventFilter: filter, To: list.Head, Limit: message.MaxEvents})
		if err != nil {
			return nil, err
		}
	}

	index := events.EventIndex
	hasAllBlocks := index != nil && index.Complete && index.Head >= list.Head
	if !hasAllBlocks || events.EventsNext != "" {
		return nil, nil
	}

	initial, err := fetchGenesisBond(ctx, c, list, events.Events)
	if err != nil {
		return nil, err
	}

	return new(sumEarnings(list.Delegations, events.Events, initial)), nil
}

// fetchGenesisBond returns the stake of an account in the genesis, which has no event. A genesis can be large, so it is
// read only for an account that has or had tokens in its own pool.
func fetchGenesisBond(ctx context.Context, c *endpoint.Connection, list message.Delegations, events []message.ChainEvent) (uint64, error) {
	key, _ := list.Account.Key()
	hasOwnBond := slices.ContainsFunc(list.Delegations, func(d message.Delegation) bool { return d.Validator == key })
	hadOwnBond := slices.ContainsFunc(events, func(e message.ChainEvent) bool { return e.Validator == key })
	if !hasOwnBond && !hadOwnBond {
		return 0, nil
	}

	response, err := c.Genesis(ctx)
	if err != nil {
		return 0, err
	}

	var genesis struct {
		Validators []struct {
			Key   types.PublicKey `json:"key"`
			Stake uint64          `json:"stake"`
		} `json:"validators"`
	}
	if err := json.Unmarshal(response.Genesis, &genesis); err != nil {
		return 0, fmt.Errorf("the genesis of the node is invalid: %w", err)
	}

	for _, v := range genesis.Validators {
		if v.Key == key {
			return v.Stake, nil
		}
	}
	return 0, nil
}

// sumEarnings needs all events of the account. Rewards have none: they are what remains after deposits, payouts and losses.
func sumEarnings(delegations []message.Delegation, events []message.ChainEvent, genesisBond uint64) earnings {
	var held, returned, lost uint64
	for _, d := range delegations {
		held += d.Tokens + d.Pending
		for _, u := range d.Unbonding {
			held += u.Amount
		}
	}

	deposited := genesisBond
	for _, e := range events {
		switch e.Kind {
		case message.EventDeposit:
			deposited += e.Amount
		case message.EventRefund, message.EventPayout:
			returned += e.Amount
		case message.EventSlash:
			lost += e.Loss
		default: // the other kinds move tokens within a delegation
		}
	}

	total := held + returned + lost
	return earnings{Earned: total - min(total, deposited), Lost: lost} // rounding can cost a deposit a token
}
