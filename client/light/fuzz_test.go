package light_test

import (
	"encoding/json"
	"testing"

	"github.com/posnet/posnet/client/light"
	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
	"github.com/posnet/posnet/internal/testkits/testchain"
)

// FuzzInclusionProof verifies arbitrary proofs. A valid proof for this network must be that of a
// record in its chain.
func FuzzInclusionProof(f *testing.F) {
	made := testchain.FeatureChain()
	committed := map[string]bool{}
	for _, b := range made.Blocks {
		for _, r := range b.Records {
			committed[r.ID().String()+b.Header.Hash().String()] = true
		}
	}
	late, early := lateInclusionProof(f, made), made.InclusionProof(1, 0)
	for _, r := range []*light.InclusionProof{late, early} {
		data, err := json.Marshal(r)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(data)
	}
	f.Add([]byte(`{"genesis":{},"handovers":null,"proof":{},"record":{}}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		var r light.InclusionProof
		var err error
		fuzzcheck.CheckMemory(t, len(data), func() { r = light.InclusionProof{}; err = json.Unmarshal(data, &r) })
		fuzzcheck.CheckError(t, err)
		if err != nil {
			return
		}
		var c *light.VerifiedInclusion
		fuzzcheck.CheckMemory(t, len(data), func() { c, err = r.Verify() })
		fuzzcheck.CheckError(t, err)
		if err == nil && c.Network == made.Genesis.Network() && !committed[r.Record.ID().String()+c.Header.Hash().String()] {
			t.Errorf("%s is accepted: record %s in block %s", data, r.Record.ID(), c.Header.Hash())
		}
	})
}
