package clients_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// concurrently returns the results of a call and its copies.
func concurrently(r request, call func() result) []result {
	results := make([]result, 1+r.Copies)

	var wg sync.WaitGroup
	for i := range results {
		wg.Go(func() { results[i] = call() })
	}
	wg.Wait()

	return results
}

func startGo(*testing.T) adapter {
	var network *client.Network
	var next func() (message.CommittedRecord, error, bool)

	return func(t *testing.T, r request) []result {
		switch r.Op {
		case "first":
			return []result{firstInGo(t.Context(), network, r)}
		case "block":
			return []result{blockInGo(t.Context(), network)}
		case "print":
			return []result{printInGo(t, r.Secret)}
		case "follow":
			next = followInGo(t, network, r.Receiver)
			return []result{{State: opened}}
		case "next":
			if next == nil {
				next = followInGo(t, network, r.Receiver)
			}

			record, err, _ := next()
			if err != nil {
				return []result{{State: failed, Text: err.Error()}}
			}
			return []result{{State: committed, ID: record.ID.String()}}
		}
		if r.Calls != nil {
			return callsInGo(t.Context(), network, r.Calls)
		}
		if r.Op != "open" {
			return concurrently(r, func() result { return goResult(sendInGo(t.Context(), network, r, client.SendOptions{})) })
		}

		next = nil
		if r.Env != nil {
			r.Addresses = defaultURLs(r.Env)
		}

		var err error
		if network, err = client.Connect(t.Context(), r.Addresses, client.NetworkOptions{Timeout: r.timeout()}); err != nil {
			return []result{{State: failed, Text: err.Error()}}
		}
		t.Cleanup(network.Close)

		return []result{{State: opened}}
	}
}

func followInGo(t *testing.T, network *client.Network, name string) func() (message.CommittedRecord, error, bool) {
	account, err := client.ParseAccount(name)
	check(t, err)

	next, stop := iter.Pull2(network.Follow(t.Context(), client.FollowOptions{Account: account}))
	t.Cleanup(stop)
	return next
}

func firstInGo(ctx context.Context, network *client.Network, r request) result {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()

	got := result{State: committed, Bookmark: r.Bookmark}

	errReported := errors.New("the loop has reported a height")
	onHeight := func(uint64) error {
		if r.EndsAtHeight {
			return errReported
		}
		return nil
	}

	var err error
	if r.Topic == "events" {
		o := client.FollowEventsOptions{From: r.From, Bookmark: &got.Bookmark, OnHeight: onHeight}
		o.Validator = r.Validator
		for event, loopErr := range network.FollowEvents(ctx, o) {
			got.Height, got.Index, err = event.Height, event.Index, loopErr
			break
		}
	} else {
		o := client.FollowOptions{From: r.From, Bookmark: &got.Bookmark, OnHeight: onHeight}
		for record, loopErr := range network.Follow(ctx, o) {
			got.Height, got.Index, err = record.Height, record.Index, loopErr
			break
		}
	}

	if err != nil && !errors.Is(err, errReported) {
		return result{State: failed, Text: err.Error()}
	}
	return got
}

func blockInGo(ctx context.Context, network *client.Network) result {
	var block message.Block
	err := network.Read(ctx, func(ctx context.Context, c *client.Client) (err error) {
		block, err = c.Block(ctx, 1, client.BlockArgs{})
		return err
	})
	if err != nil {
		return result{State: failed, Text: err.Error()}
	}
	return result{State: committed, Height: block.Index}
}

func printInGo(t *testing.T, secret string) result {
	var seed types.Hash
	check(t, seed.UnmarshalText([]byte(secret)))

	key := types.NewPrivateKey(seed)
	_, signerErr := client.DevKey(secret)
	_, accountErr := client.ParseAccount(`{"secret":"` + secret + `"}`)

	return result{State: failed, Text: fmt.Sprintf("%v %#v %x %v %v", key, key, key, signerErr, accountErr)}
}

// defaultURLs may set the variables in a parallel test, because the other adapters pass an address or both variables.
func defaultURLs(env map[string]string) []string {
	for name, value := range env {
		os.Setenv(name, value)
		defer os.Unsetenv(name)
	}

	return client.DefaultURLs()
}

func callsInGo(ctx context.Context, network *client.Network, calls []request) []result {
	results := make([]result, len(calls))
	callbacks := 0                           // those of one key take turns
	cancelAt := map[int]context.CancelFunc{} // by the number of a callback

	var wg sync.WaitGroup
	for i, r := range calls {
		wg.Go(func() {
			ctx, cancel := context.WithCancel(ctx)
			defer cancel()

			onPending := func(client.Pending) error {
				if r.CancelAfter > 0 {
					cancelAt[callbacks+r.CancelAfter] = cancel
				}

				callbacks++
				if due := cancelAt[callbacks]; due != nil {
					due()
				}
				return nil
			}
			results[i] = goResult(sendInGo(ctx, network, r, client.SendOptions{OnPending: onPending}))
		})
	}
	wg.Wait()

	return results
}

func sendInGo(ctx context.Context, network *client.Network, r request, o client.SendOptions) (client.Outcome, error) {
	if key, err := client.DevKey(r.Key); err == nil { // a mint has none
		o.Key = &key
	}

	if r.Op == "resolve" {
		var pending client.Pending
		if err := json.Unmarshal(r.Pending, &pending); err != nil {
			return client.Outcome{}, err
		}
		return network.Resolve(ctx, pending, o)
	}

	receiver, err := client.ParseAccount(r.Receiver)
	if err != nil {
		return client.Outcome{State: client.Dropped}, err
	}

	record := client.Transfer(receiver, r.Amount, []byte(r.Data))
	if r.Op == "mint" {
		record = client.Mint(receiver, r.Amount)
	}

	if r.NoWait {
		return network.Submit(ctx, record, o)
	}
	return network.Send(ctx, record, o)
}

func goResult(o client.Outcome, err error) result {
	r := result{State: string(o.State), ID: o.ID.String(), Height: o.Height, Text: fmt.Sprintln(err, o.Reason)}
	r.Pending, _ = json.Marshal(o.Pending) // resolve fails without it

	isSuccess := o.State == client.Committed || o.State == client.Pooled
	switch {
	case isSuccess != (err == nil):
		r.State += " with the wrong error"
	case o.State == client.Dropped:
		r.State = failed
	}

	return r
}
