package node

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/rpc/operations"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
)

type phase int

const (
	duringBackfill phase = iota
	afterBackfill
)

// readsPerOperation is the number of random heights for each operation in one comparison.
const readsPerOperation = 12

type object = map[string]any

// writes change a node or a connection, and rounds is no part of the chain. Any other operation of the API's table needs an entry in argumentsOf.
var writes = []message.Op{
	message.OpMerge, message.OpUnsubscribe, message.OpJoin, message.OpLeave, message.OpChallenge, message.OpFaults, message.OpMine,
	message.OpRounds,
}

// comparison sends the same reads to two nodes.
type comparison struct {
	t                 *testing.T
	chain             *testchain.Chain
	rng               *rand.Rand
	original, rebuilt *storedNode
	retries           int    // reads that were to be tried again
	earliest          uint64 // of the rebuilt node, before the current read
}

// argumentsOf returns the reads of an operation that concern a block.
func (c *comparison) argumentsOf(op message.Op, b testchain.Block) []object {
	height, anna := b.Header.Height, testchain.Account("anna")

	switch op {
	case message.OpPool, message.OpPeers, message.OpStatus, message.OpFairness, message.OpEvidence, message.OpGenesis, message.OpStaking:
		return []object{{}}
	case message.OpBalance, message.OpDelegations:
		return []object{{"account": anna}}
	case message.OpBlocks:
		return []object{{"start": height - 1, "limit": 3, "certified": true, "ids": true}}
	case message.OpBlock:
		return []object{{"height": height, "certified": true, "times": true}, {"hash": b.Header.Hash()}}
	case message.OpRecord, message.OpProof:
		var reads []object
		for _, id := range b.IDs() {
			reads = append(reads, object{"id": id})
		}
		return reads
	case message.OpWinners:
		return []object{{"height": height, "limit": 20}, {"height": height, "limit": 5, "empty": false}}
	case message.OpValidators, message.OpDraw:
		return []object{{"height": height}}
	case message.OpValidatorSetChanges:
		return []object{{"from": max(height, c.original.node.Backend().EarliestHeight()), "limit": 3}}
	case message.OpStakes:
		return []object{{"from": height, "to": height}, {"to": height, "limit": 3}}
	case message.OpEvents:
		return []object{{"from": height, "limit": 5}, {"newest": true, "limit": 5}}
	case message.OpHistory:
		return []object{{"account": anna, "limit": 100}, {"account": anna, "limit": 3, "cursor": c.randomCursor(anna)}}
	case message.OpSubscribe:
		return []object{{"topics": []string{"winners"}, "from": height}, {"topics": []string{"events"}, "from": height}}
	}

	c.t.Fatalf("the operation %s is neither compared nor a write", op)
	return nil
}

// randomCursor returns a cursor of the original node.
func (c *comparison) randomCursor(account types.Account) (cursor string) {
	for range 1 + c.rng.IntN(2) {
		page, err := c.original.client.History(c.t.Context(), account, client.HistoryArgs{Cursor: cursor, Limit: 1 + c.rng.IntN(100)})
		c.original.must(err)
		cursor = page.Next
	}

	return cursor
}

// reply is a result or a rejection.
type reply struct {
	result    object
	rejection *client.Error
}

func (r reply) is(reason message.ErrorReason) bool {
	return r.rejection != nil && r.rejection.Reason == reason
}

func (r reply) String() string {
	if r.rejection != nil {
		return fmt.Sprintf("%s (%s)", r.rejection.Reason, r.rejection.Message)
	}

	text, _ := json.Marshal(r.result)
	return fmt.Sprintf("%.1500s", text)
}

func (n *storedNode) read(op message.Op, args object) (r reply) {
	c := n.client
	if op == message.OpSubscribe {
		var err error
		c, err = client.Dial(n.t.Context(), n.node.Addresses().API, client.Options{})
		n.must(err)
		defer c.Close()
	}

	err := c.Do(n.t.Context(), op, args, &r.result)
	if err != nil && !errors.As(err, &r.rejection) {
		n.t.Fatal(err)
	}
	return r
}

func (c *comparison) compareAll(when phase) {
	c.original.awaitStatus("the original has audited and indexed its blocks", func(s message.Status) bool {
		audit, err := c.original.client.Fairness(c.t.Context())
		return err == nil && audit.FromHeight+audit.Draws == s.Height+1 && !s.Index.Building
	})

	for _, op := range operations.All {
		if slices.Contains(writes, op.Name) {
			continue
		}

		for range readsPerOperation {
			for _, args := range c.argumentsOf(op.Name, c.chain.Blocks[c.rng.IntN(len(c.chain.Blocks))]) {
				c.compare(when, op.Name, args)
			}
		}
	}
	c.checkChanges()
}

func (c *comparison) compare(when phase, op message.Op, args object) {
	c.earliest = c.rebuilt.node.Backend().EarliestHeight()
	want, got := c.original.read(op, args), c.rebuilt.read(op, args)
	c.dropOwnFields(when, op, want.result)
	c.dropOwnFields(when, op, got.result)

	isEqual := reflect.DeepEqual(want.result, got.result) && (want.rejection == nil || got.is(want.rejection.Reason))
	usesIndex := op == message.OpHistory || args["empty"] == false
	isIndexing := when == duringBackfill && usesIndex && got.is(message.ReasonServiceUnavailable)
	isFetching := when == duringBackfill && got.is(message.ReasonBackfilling) && got.rejection.Status == message.StatusTooManyRequests

	switch {
	case isEqual, isIndexing:
	case isFetching && op != message.OpRecord:
		c.retries++
	case !c.isException(when, op, args, want, got):
		s := c.rebuilt.status()
		c.t.Fatalf("%s %v, in phase %d with %d peers and %+v:\n got %v\nwant %v", op, args, when, s.Peers, s.Backfill, got, want)
	}
}

// dropOwnFields deletes what describes a node, and not its chain.
func (c *comparison) dropOwnFields(when phase, op message.Op, result object) {
	switch op {
	case message.OpStatus:
		ofChain := []string{"network", "networkId", "height", "headHash", "validators", "totalStake", "params"}
		if when == afterBackfill {
			ofChain = append(ofChain, "oldest", "index")
		}
		for key := range result {
			if !slices.Contains(ofChain, key) {
				delete(result, key)
			}
		}
	case message.OpPeers:
		clear(result)
	case message.OpWinners:
		dropFields(result["winners"], "commitTime", "commitRound")
	case message.OpValidators:
		dropFields(result["validators"], "online", "height", "voteHeight")
		if !c.hasSameAudit(when) {
			dropFields(result["validators"], "drawn", "won", "missed")
		}
	}
}

func dropFields(list any, names ...string) {
	rows, _ := list.([]any)
	for _, row := range rows {
		for _, name := range names {
			delete(row.(object), name)
		}
	}
}

func (c *comparison) hasSameAudit(when phase) bool {
	return when == afterBackfill && !c.chain.Genesis.Params.Guests
}

// isException has all cases in which the rebuilt node may respond otherwise.
func (c *comparison) isException(when phase, op message.Op, args object, want, got reply) bool {
	executedFrom := c.rebuilt.status().Backfill.ExecutedFrom
	isSearch := op == message.OpRecord || op == message.OpProof || args["hash"] != nil

	switch {
	// Only execution yields events. The node says from which block on it has them.
	case op == message.OpEvents || reflect.DeepEqual(args["topics"], []string{"events"}):
		if from, namesHeight := args["from"].(uint64); namesHeight && from < executedFrom {
			return got.is(message.ReasonPruned)
		}
		index, _ := got.result["index"].(object)
		if index["from"] != float64(executedFrom) {
			return false
		}
		return op == message.OpSubscribe || isCutBelow(executedFrom, got.result["events"], want.result["events"])

	// No header names the guests of a draw.
	case op == message.OpDraw && got.result["participantsUnknown"] == true:
		isBackfilled := c.chain.Genesis.Params.Guests && args["height"].(uint64) < executedFrom
		return isBackfilled && haveSame(got.result, want.result, "height", "seed", "winner", "proof")

	// The audit says which draws it covers. Once backfill rests, it starts again with the older ones, unless their guests
	// are unknown.
	case op == message.OpFairness:
		beginsLater := got.result["from"].(float64) > want.result["from"].(float64)
		isCatchingUp := when == duringBackfill && got.result["draws"].(float64) < want.result["draws"].(float64)
		return !c.hasSameAudit(when) && (beginsLater || isCatchingUp)

	// The node cannot know that a missing block has a match. Clients need the 404 to send a record again.
	case isSearch:
		return when == duringBackfill && got.is(message.ReasonNotFound)

	case when == duringBackfill && got.rejection == nil:
		return c.isPartial(op, want.result, got.result)
	}
	return false
}

// isPartial reports whether a list is right as far as the node has the blocks.
func (c *comparison) isPartial(op message.Op, want, got object) bool {
	switch op {
	case message.OpWinners:
		return isCutBelow(c.earliest, got["winners"], want["winners"])
	case message.OpHistory:
		index := got["index"].(object)
		return index["building"] == true && isCutBelow(uint64(index["from"].(float64)), got["records"], want["records"])
	case message.OpValidatorSetChanges:
		return true // see checkChanges
	case message.OpStakes:
		return !slices.ContainsFunc(got["samples"].([]any), func(sample any) bool {
			height := int(sample.(object)["height"].(float64))
			return sample.(object)["totalStake"] != float64(c.chain.Blocks[height-1].Set.Total())
		})
	}
	return false
}

// isCutBelow reports whether a list, the newest first, equals another one at least down to a height.
func isCutBelow(height uint64, part, whole any) bool {
	first, all := part.([]any), whole.([]any)
	if len(first) > len(all) || !reflect.DeepEqual(first, all[:len(first)]) {
		return false
	}

	return len(first) == len(all) || all[len(first)].(object)["height"].(float64) < float64(height)
}

func haveSame(a, b object, fields ...string) bool {
	return !slices.ContainsFunc(fields, func(name string) bool { return !reflect.DeepEqual(a[name], b[name]) })
}

// checkChanges follows the changes of the rebuilt node from the genesis, as a light client does.
func (c *comparison) checkChanges() {
	g := c.chain.Genesis
	tracker := validation.NewValidatorTracker(g.Network(), c.chain.Blocks[0].Set, 1)
	tracker.SetProtocolVersion(g.Version())

	for {
		changes, err := c.rebuilt.client.ValidatorSetChanges(c.t.Context(), tracker.NextHeight(), message.MaxValidatorSetChanges)
		c.rebuilt.must(err)
		if len(changes) == 0 {
			break
		}

		for _, change := range changes {
			header, set, err := change.Decode()
			c.rebuilt.must(err)
			c.rebuilt.must(tracker.Advance(header, change.Certificate, set))
		}
	}

	if tracker.Validators().Hash() != c.chain.Next.Validators.Hash() {
		c.t.Fatalf("the changes end at height %d", tracker.NextHeight())
	}
}
