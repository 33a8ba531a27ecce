package wallet

import (
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/types"
)

// An edited text is rejected, or still means the same.
func FuzzParsePending(f *testing.F) {
	record := client.Mint(client.AccountOf("shop"), 5)
	record.Time = 1
	want := client.Pending{NetworkID: types.Hash{7}, Height: 9, Record: record.Finalize()}

	valid := formatPending(want)
	f.Add(valid)
	for i := range valid {
		f.Add(valid[:i])
		f.Add(valid[:i] + "x" + valid[i+1:])
	}

	f.Fuzz(func(t *testing.T, text string) {
		got, err := parsePending(text)
		if err != nil && text != valid {
			return
		}

		if err != nil || got.Height != want.Height || got.NetworkID != want.NetworkID || got.Record.ID() != record.ID() {
			t.Errorf("%q: got %+v, %v; want %+v", text, got, err, want)
		}
	})
}
