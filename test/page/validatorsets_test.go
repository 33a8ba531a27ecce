package page_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/client/light"
	"github.com/posnet/posnet/internal/suitetest"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/test/testchain"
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
	suitetest.FullOnly(t, pageVariants)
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

	var proof light.InclusionProof
	if err := json.Unmarshal([]byte(file), &proof); err != nil {
		t.Fatal(err)
	}
	if _, err := proof.Verify(); err != nil {
		t.Error(err)
	}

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
