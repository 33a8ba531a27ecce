package clients_test

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/types"
)

// storedMint returns a mint that a program has stored before block 1, and the request that resolves it. No node has it,
// as after a restart.
func (f *fixture) storedMint(amount uint64, at time.Time) (*types.Record, request) {
	mint := client.Mint(f.shop, amount)
	mint.Time = types.TimeOf(at).RoundUp()
	mint.Finalize()

	stored, err := json.Marshal(client.Pending{NetworkID: f.network.Genesis.Network(), Record: mint})
	check(f.T, err)
	stored = fmt.Appendf(nil, `{"id":"%s",%s`, mint.ID(), stored[1:]) // for JavaScript

	return mint, request{Op: "resolve", Pending: stored}
}

// resolveExpired returns the request for a stored mint that is too old for any further block.
func (f *fixture) resolveExpired() request {
	_, r := f.storedMint(100, time.Now().Add(-ledger.UnsignedMaxAge-time.Hour))
	return r
}

func expiredMint(f *fixture) {
	clock := f.useShiftedNetwork(0)
	f.open(f.address())

	included, resolveIncluded := f.storedMint(1, clock.Now())
	_, resolveLost := f.storedMint(20, clock.Now())
	_, resolveRecent := f.storedMint(300, clock.Now().Add(20*time.Minute))

	check(f.T, f.network.Nodes[0].Dial().Merge(f.Context(), included))
	f.expectIncome(1)

	clock.advance(ledger.UnsignedMaxAge + 10*time.Minute)
	f.expect(committed, f.mint(4000)) // only the time of a block expires a record

	f.expectFailure("expired", resolveLost)
	f.expect(committed, resolveIncluded)
	f.expect(committed, resolveRecent)
	f.expectIncome(4301)
}

// Another node may still commit the mint, so to call it dropped could pay twice.
func oldMintWithoutExpiry(f *fixture) {
	d := newDesign(f.T, 1)
	d.Spec.Ledger.MaxDataBytes = nil
	planned, ports, err := d.Topology(0)
	check(f.T, err)
	ports.Release()

	laterFields := regexp.MustCompile(`"(protocolVersion|maxUnsignedPerSecond)": \d+,`)
	d.Genesis, err = genesis.Parse(laterFields.ReplaceAll(planned.Genesis.Encode(), nil))
	check(f.T, err)
	f.network = inprocess.Start(f.T, d, 0)

	f.open(f.address())
	f.expect(committed, f.mint(1))
	f.expect(committed, f.resolveExpired())
	f.expectIncome(101)
}

// The mint may be in the pruned block, so to call it dropped could pay twice.
func expiredMintAfterPruning(f *fixture) {
	f.network = inprocess.StartPruned(f.T, newDesign(f.T, 1))

	f.withShortTimeout(func(timeout time.Duration) bool {
		if f.call(opening(timeout, f.address()))[0].State != opened {
			return false
		}
		return strings.Contains(f.expect(unknown, f.resolveExpired())[0].Text, "pruned")
	})
}

func expiredMintDuringBackfill(f *fixture) {
	b := holdBackfill(f, 2, f.transfer(1))

	f.withShortTimeout(func(timeout time.Duration) bool {
		if f.call(opening(timeout, f.address()))[0].State != opened {
			return false
		}
		return strings.Contains(f.expect(unknown, f.resolveExpired())[0].Text, "fetching")
	})

	f.open(f.address())
	b.resume()
	f.expectFailure("expired", f.resolveExpired())
}

func expiredMintWithOtherNode(f *fixture) {
	holdBackfill(f, 2, f.transfer(1))

	f.open(f.address(), f.network.Nodes[1].Addresses().API)
	f.expectFailure("expired", f.resolveExpired())
}
