package chain

import (
	"path/filepath"
	"strings"
	"testing"

	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/internal/testkits/testchain"
)

func TestProofReportsSkippedSets(t *testing.T) {
	g := testchain.Genesis(map[string]uint64{"alice": 1})
	g.ProtocolVersion = 3
	made := testchain.New(g)
	for i := range uint64(8) {
		made.Add(made.Stake("alice", 2+i))
	}

	for omitted := range 2 {
		proof := made.InclusionProof(8, 0)
		proof.ValidatorSetChanges = proof.ValidatorSetChanges[omitted:]
		file := filepath.Join(t.TempDir(), "proof.json")
		if err := writeProof(file, proof); err != nil {
			t.Fatal(err)
		}

		for notice, flags := range map[string][]string{"skipped validator sets": nil, `"skippedSets": true`: {"-o", "json"}} {
			var out strings.Builder
			cmd := NewProof()
			cmd.SetOut(&out)
			cmd.SetArgs(append(flags, "--check", file))

			if err := cmd.Execute(); err != nil || strings.Contains(out.String(), notice) != (omitted > 0) {
				t.Errorf("without %d changes: got %s (%v)", omitted, &out, err)
			}
		}
	}
}
