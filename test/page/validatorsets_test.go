package page_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/client/light"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/types"
)

// changingChain changes a stake in each block. After each third of the blocks, a new validator replaces the only one.
func changingChain(blocks int) *testchain.Chain {
	names := []string{"alice", "bob", "carol"}
	c := testchain.New(testchain.Genesis(map[string]uint64{names[0]: 1}))

	previous := names[0]
	for i := range blocks {
		name := names[i*len(names)/blocks]
		records := []*types.Record{c.Stake(name, uint64(100+i))}
		if name != previous {
			records = append(records, c.Stake(previous, 0))
		}

		c.Add(records...)
		previous = name
	}

	return c
}

func TestVerificationSkipsValidatorSetChanges(t *testing.T) {
	t.Parallel()

	const blocks = 2000

	p := newTab(t)
	c := changingChain(blocks)
	api := serveChain(t, c, 1)

	var loaded atomic.Int64
	x := newProxy(t, api)
	x.set(api, func(text string) string {
		loaded.Add(int64(strings.Count(text, `"certificate":`)))
		return text
	})

	p.open(fmt.Sprintf("%s#/draw/%d", x.url, blocks))
	p.awaitText("Why did carol win.*Recomputed in your browser")
	t.Logf("the page loaded %d certificates", loaded.Load())
	if loaded.Load() > blocks/10 {
		t.Errorf("the page loaded %d certificates for %d changes", loaded.Load(), blocks)
	}

	// Concurrent calls share the sets that they prove. A proof file still has all changes.
	var file string
	p.must(fmt.Sprintf(`
		const node = await (await import("./client.js")).connect();
		await Promise.all([670, 1, 669, 3, 671].map((height) => node.verifyBlock(height)));
		return node.proofFile("%s");`, c.Blocks[700].Records[0].ID()), &file)

	var skipped [2]bool
	p.must(fmt.Sprintf(`
		const node = await (await import("./client.js")).connect();
		return [await node.verifyRecord("%s"), await node.verifyDraw(1)].map((v) => v.skippedSets);`,
		c.Blocks[20].Records[0].ID()), &skipped)
	if skipped != [2]bool{true, false} {
		t.Errorf("skippedSets of blocks 21 and 1 is %v", skipped)
	}

	var proof light.InclusionProof
	if err := json.Unmarshal([]byte(file), &proof); err != nil {
		t.Fatal(err)
	}
	if _, err := proof.Verify(); err != nil {
		t.Error(err)
	}

	p.checkProblems()
}

// In protocol version 3, more than a third of a proved set must sign the next change that the node has kept.
func TestPrunedValidatorSetChanges(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	newChain := func(alice, bob uint64) *testchain.Chain {
		g := testchain.Genesis(map[string]uint64{"alice": alice, "bob": bob})
		g.ProtocolVersion = 3
		return testchain.New(g)
	}

	c := newChain(40, 60)
	c.Add(c.Stake("bob", 0))
	for i := range uint64(11) {
		c.Add(c.Stake("alice", 41+i))
	}
	c.AddUntil(9 + keptBlocks) // within its limit, a node keeps the changes for backfill

	api := serveChain(t, c, 10)
	await.NoError(t, "the changes are pruned", func() error {
		node, err := client.Dial(t.Context(), api, client.Options{})
		if err != nil {
			return err
		}
		defer node.Close()

		changes, err := node.ValidatorSetChanges(t.Context(), 1, 1)
		if err == nil && changes[0].Header.Height != 9 {
			err = fmt.Errorf("the first one has height %d", changes[0].Header.Height)
		}
		return err
	})
	p.open("http://" + api + "/#/block/12")
	p.awaitText("(?s)Signed by 100%.*The proof skipped")

	// Exactly a third cannot declare itself the only validator.
	c = newChain(1, 2)
	c.AddUntil(4)
	p.open("http://" + serveChain(t, c.WithForgedValidators("alice"), 1) + "/#/block/4")
	p.awaitText(`false data.*validator set without a proof`)

	p.checkProblems()
}

func TestFalseValidatorSets(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	api := serveChain(t, changingChain(12), 1)
	x := newProxy(t, api)

	const rejected = `false data.*validator set without a proof`
	for _, test := range []struct{ pattern, with string }{
		{`"handovers":\[.*\]`, `"handovers":[]`},
		{`("handovers":.*"stake":)`, `${1}9`},
		{`("handovers":.*"stake":)(\d+)`, `$1"$2"`},
		{`("handovers":.*"signature":").{8}`, `${1}00000000`},
		{`"effectiveStake":`, `"effectiveStake":9`},
	} {
		x.set(api, replacing(test.pattern, test.with))
		p.open(x.url + "#/block/12")
		p.awaitText(rejected)
	}

	// Exactly two thirds of the stake cannot declare themselves the only validators.
	c := testchain.New(testchain.Genesis(map[string]uint64{"alice": 2, "bob": 1}))
	for range 4 {
		c.Add()
	}
	p.open("http://" + serveChain(t, c.WithForgedValidators("alice"), 1) + "/#/block/3")
	p.awaitText("Signed by 100%")
	p.visit("block/4")
	p.awaitText(rejected)

	p.checkProblems()
}
