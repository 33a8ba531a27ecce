package source

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/nodeaccess/nodeurl"
	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
	"github.com/posnet/posnet/node/validation/replay"
)

const (
	// busyRetryDelay is the delay before a request to a busy node is retried, and busyRetryTimeout
	// the time after which it fails.
	busyRetryDelay, busyRetryTimeout = 200 * time.Millisecond, 30 * time.Second
	// pruneMargin is the number of blocks that a node can prune before they are read. Nodes keep at
	// least a thousand.
	pruneMargin = 100
)

// Node is a running node, accessed through its client API. The chain is read up to the newest block
// at the time of OpenNode.
type Node struct {
	url    string // without credentials
	client *client.Client
	status message.Status
}

// OpenNode connects to a node. url is "ws://HOST:PORT/ws" or "HOST:PORT".
func OpenNode(ctx context.Context, url string) (*Node, error) {
	c, err := client.Dial(ctx, url, client.Options{})
	if err != nil {
		return nil, err
	}
	n := &Node{url: nodeurl.Redact(url), client: c}
	if n.status, err = c.Status(ctx); err != nil {
		c.Close()
		return nil, err
	}
	return n, nil
}

// Label implements Source.
func (n *Node) Label() string { return n.url }

// Network implements Source.
func (n *Node) Network() types.Hash { return n.status.NetworkID }

// Head implements Source.
func (n *Node) Head() uint64 { return n.status.Height }

// EarliestHeight implements Source. Nodes that prune blocks continue to do so.
func (n *Node) EarliestHeight() uint64 {
	if n.status.EarliestHeight <= 1 {
		return 1
	}
	return max(n.status.EarliestHeight, min(n.status.EarliestHeight+pruneMargin, n.Head()))
}

// Close implements Source.
func (n *Node) Close() error {
	n.client.Close()
	return nil
}

// Genesis implements Source.
func (n *Node) Genesis(ctx context.Context) (*genesis.Genesis, string, error) {
	response, err := n.client.Genesis(ctx)
	if err != nil {
		return nil, "", err
	}
	g, err := genesis.Parse(response.Genesis)
	return g, "the node", err
}

// CheckState implements Source. The API provides only the minted amount.
func (n *Node) CheckState(_ *types.Header, after *ledger.State) error {
	if minted := n.status.Totals.Minted; after != nil && minted != after.Minted() {
		return &validation.ValidationError{Height: n.Head(), Field: "status.totals.minted", Reason: "it differs from the re-executed state", Expected: fmt.Sprint(after.Minted()), Found: fmt.Sprint(minted)}
	}
	return nil
}

// Read implements Source.
func (n *Node) Read(ctx context.Context, yield func(*replay.Block) error) error {
	for next := n.EarliestHeight(); next <= n.Head(); {
		limit := min(message.DefaultBlocks, int(n.Head()-next+1))
		response, err := retryBusy(ctx, func() (message.Blocks, error) {
			return n.client.Blocks(ctx, client.BlocksArgs{Start: int64(next - 1), Limit: limit, BlockArgs: client.BlockArgs{Certified: true}})
		})
		if err != nil {
			return err
		}
		if len(response.Blocks) == 0 {
			return &validation.ValidationError{Height: next, Field: "block", Reason: fmt.Sprintf("the node did not return it, but its newest block is %d", n.Head())}
		}
		for i := range response.Blocks {
			b, err := fromMessage(next, &response.Blocks[i])
			if err == nil {
				err = yield(b)
			}
			if err != nil {
				return err
			}
			next++
		}
	}
	return nil
}

// FirstSeedHeight implements Backfilled.
func (n *Node) FirstSeedHeight() (uint64, error) { return n.status.FirstSeedHeight(), nil }

// Seed implements Source.
func (n *Node) Seed(ctx context.Context, height uint64) (lottery.Seed, error) {
	draw, err := retryBusy(ctx, func() (message.Draw, error) { return n.client.Draw(ctx, height, 1) })
	return lottery.Seed(draw.Seed), err
}

// ValidatorSetChanges implements Source.
func (n *Node) ValidatorSetChanges(ctx context.Context, from uint64) ([]blockmeta.ValidatorSetChange, error) {
	list, err := retryBusy(ctx, func() ([]message.ValidatorSetChange, error) {
		return n.client.ValidatorSetChanges(ctx, from, message.MaxValidatorSetChanges)
	})
	changes := make([]blockmeta.ValidatorSetChange, len(list))
	for i := range list {
		header, set, err := list[i].Decode()
		if err != nil {
			return nil, &validation.ValidationError{Height: list[i].Header.Height, Field: "validator set change", Reason: err.Error()}
		}
		changes[i] = blockmeta.ValidatorSetChange{Header: header, Certificate: list[i].Certificate, Validators: set}
	}
	return changes, err
}

// fromMessage converts a block of the client API. The fields that are derived from header, records and
// certificate must be consistent with these.
func fromMessage(height uint64, shown *message.Block) (*replay.Block, error) {
	invalid := func(field, reason string) (*replay.Block, error) {
		return nil, &validation.ValidationError{Height: height, Field: field, Reason: reason}
	}
	if shown.Header == nil || shown.Certificate == nil {
		return invalid("block", "header or certificate is missing")
	}
	header, err := shown.Header.ToHeader()
	if err != nil {
		return invalid("header.proof", err.Error())
	}
	out := &replay.Block{Block: &types.Block{Header: *header}, Certificate: shown.Certificate}
	for i, item := range shown.Items {
		if item.Record == nil || item.Raw() == nil {
			return invalid(fmt.Sprintf("items[%d]", i), "the record has no time")
		}
		out.Records = append(out.Records, item.Record)
	}
	if want := message.NewBlock(out.Block, shown.Certificate, shown.Name, message.BlockOptions{Certified: true}); !reflect.DeepEqual(*shown, want) {
		return invalid("block", "a derived field, such as hash or bpm, is inconsistent with the header or the records")
	}
	return out, nil
}

// retryBusy repeats a request while the node is busy.
func retryBusy[T any](ctx context.Context, request func() (T, error)) (T, error) {
	for start := time.Now(); ; {
		response, err := request()
		var rejection *client.Error
		busy := errors.As(err, &rejection) && rejection.IsTemporary()
		if !busy || time.Since(start) > busyRetryTimeout {
			return response, err
		}
		if !pause.For(ctx, busyRetryDelay) {
			return response, ctx.Err()
		}
	}
}
