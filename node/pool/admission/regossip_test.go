package admission

import (
	"testing"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/types"
)

// A sweep sends all records that stay in the pool to a validator, in order and at a limited rate.
func TestRegossip(t *testing.T) {
	run(t, func(t *testing.T, f *fixture) {
		validator := testchain.Key("v").Public()
		f.Peers.Connect(validator)
		f.Peers.Connect(testchain.Key("full node").Public())

		waiting := make([]*types.Record, maxRegossipRecords+11)
		for i := range waiting {
			waiting[i] = mint(1)
		}
		if err := f.submit(waiting...); err != nil {
			t.Fatal(err)
		}

		expect := func(want []*types.Record) {
			t.Helper()
			f.Regossip(types.PublicKey{}, func(to types.PublicKey, encoded []byte) {
				got, err := types.DecodeRecords(encoded)
				tooMany := len(got) > min(len(want), maxGossipRecords)
				if err != nil || to != validator || tooMany || got[0].ID() != want[0].ID() {
					t.Fatalf("%d unexpected records for %s (%v)", len(got), to.Short(), err)
				}
				want = want[len(got):]
			})
			if len(want) > 0 {
				t.Fatalf("%d records were not sent", len(want))
			}
		}

		for range regossipDelay {
			expect(nil)
		}
		f.Pool.Commit(&types.Block{Records: waiting[:1]}, f.now()) // after the start of the sweep
		waiting = waiting[1:]

		for range 2 {
			for range regossipDelay - 1 {
				expect(nil)
			}
			expect(waiting[:maxRegossipRecords])
			expect(waiting[maxRegossipRecords:])
		}
	})
}
