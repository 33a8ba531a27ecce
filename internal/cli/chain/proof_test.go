package chain

import (
	"io"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/client/light"
	"github.com/posnet/posnet/internal/cli/usage"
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
			cmd.SetArgs(append(flags, "--check", file, "--network", g.Network().String()))

			if err := cmd.Execute(); err != nil || strings.Contains(out.String(), notice) != (omitted > 0) {
				t.Errorf("without %d changes: got %s (%v)", omitted, &out, err)
			}
		}
	}
}

// Anyone can make a valid proof on a chain of their own, with any name.
func TestCheckedProofNeedsAnAnchor(t *testing.T) {
	g := testchain.Genesis(map[string]uint64{"alice": 1})
	made := testchain.New(g)
	made.Add(made.Stake("alice", 2))

	write := func(name string, change func(*light.InclusionProof)) string {
		proof := made.InclusionProof(1, 0)
		change(proof)

		file := filepath.Join(t.TempDir(), name)
		if err := writeProof(file, proof); err != nil {
			t.Fatal(err)
		}
		return file
	}
	valid := write("valid", func(*light.InclusionProof) {})
	invalid := write("invalid", func(p *light.InclusionProof) { p.Proof.Index++ })
	short := write("short", func(p *light.InclusionProof) {
		p.Start = &light.Start{Header: p.Proof.Header, Validators: p.Proof.Validators}
	})

	for _, c := range []struct {
		file, flags string
		want        int
	}{
		{valid, "", usage.ExitUnknown},
		{valid, "-o json", usage.ExitUnknown},
		{valid, "--network " + g.Name, usage.ExitUnknown},
		{valid, "--network " + g.Network().String(), 0},
		{short, "--trust 1:" + made.Blocks[0].Header.Hash().String(), 0},
		{valid, "--network " + strings.Repeat("1", 64), usage.ExitFailed},
		{invalid, "", usage.ExitFailed},
	} {
		var out strings.Builder
		cmd := NewProof()
		cmd.SilenceUsage = true
		cmd.SetOut(&out)
		cmd.SetErr(io.Discard)
		cmd.SetArgs(append(strings.Fields(c.flags), "--check", c.file))

		code := 0
		if err := cmd.Execute(); err != nil {
			code = usage.ExitCode(err)
		}
		if code != c.want || (out.Len() == 0) != (c.want == usage.ExitFailed) {
			t.Errorf("%s %s: want the exit code %d, got %d and %q", filepath.Base(c.file), c.flags, c.want, code, &out)
		}
	}
}
