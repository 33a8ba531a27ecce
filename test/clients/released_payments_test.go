package clients_test

import (
	"encoding/json"
	"os"
	"path/filepath"

	"github.com/posnet/posnet/internal/testkits/releasetest"
)

// Each client resolves the transfer and the mint that it has stored in a release. Both are in the only block. The node
// makes no further one, so a client that read another record from the stored one, and paid again, would time out.
func resolveReleasedPayments(f *fixture) {
	for _, name := range releasetest.Fixtures(f, "payments") {
		dir := releasetest.Unpack(f, name)
		f.open(f.startStoredNode(filepath.Join(dir, ".posnet", "stored")))

		text, err := os.ReadFile(filepath.Join(dir, "payments.json"))
		check(f.T, err)
		var byClient map[string][]json.RawMessage
		check(f.T, json.Unmarshal(text, &byClient))

		ids := map[string]bool{}
		for _, pending := range byClient[f.client] {
			got := f.expect(committed, request{Op: "resolve", Pending: pending})[0]
			if got.Height != 1 {
				f.Errorf("%s: got block %d for %s, want block 1", name, got.Height, pending)
			}
			ids[got.ID] = true
		}

		if len(ids) != 2 {
			f.Errorf("%s: got the records %v, want a transfer and a mint", name, ids)
		}
	}
}
