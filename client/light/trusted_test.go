package light_test

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/client/light"
	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/rpc/message"
)

// proofFrom returns the proof of the newest block's first record, starting at a height.
func proofFrom(t testing.TB, made *testchain.Chain, height uint64) (*light.InclusionProof, *light.TrustedBlock) {
	start := made.Blocks[height-1]

	p := made.InclusionProof(made.State.Height(), 0)
	p.Start = &light.Start{Header: message.NewHeader(&start.Header), Validators: start.Set.List()}
	p.ValidatorSetChanges = slices.DeleteFunc(p.ValidatorSetChanges, func(c message.ValidatorSetChange) bool {
		return c.Header.Height < height
	})

	return jsonRoundTrip(t, p), &light.TrustedBlock{Height: height, Hash: start.Header.Hash()}
}

func TestProofStartsAtAnyTrustedBlock(t *testing.T) {
	made := testchain.StakingChain()
	for _, b := range made.Blocks {
		p, trusted := proofFrom(t, made, b.Header.Height)
		if v, err := p.VerifyFrom(trusted); err != nil || v.Header.Hash() != made.Next.Head.Hash {
			t.Errorf("from height %d: %v", trusted.Height, err)
		}
		if _, err := p.Verify(); !errors.Is(err, light.ErrNeedsTrustedBlock) {
			t.Errorf("without the trusted block: %v", err)
		}
	}
}

func TestInvalidProofsFromATrustedBlock(t *testing.T) {
	made := testchain.StakingChain()
	other := testchain.StakingGenesis()
	other.Name = "other"

	sibling := made.Blocks[8].Clone()
	sibling.Header.Time++
	sibling.Recertify()

	for want, change := range map[string]func(p *light.InclusionProof){
		"not the trusted block": func(p *light.InclusionProof) { p.Start.Header.Time++ },
		"starts at height 10":   func(p *light.InclusionProof) { p.Start.Header.Height++ },
		"other validators":      func(p *light.InclusionProof) { p.Start.Validators[0].Stake++ },
		"starts at the genesis": func(p *light.InclusionProof) { p.Start = nil },
		"another network":       func(p *light.InclusionProof) { p.Genesis = other.Encode() },
		"unknown validator set": func(p *light.InclusionProof) { p.ValidatorSetChanges = p.ValidatorSetChanges[1:] },
		"the height is below":   func(p *light.InclusionProof) { p.Proof = made.InclusionProof(8, 0).Proof },
		"this is another chain": func(p *light.InclusionProof) {
			p.ValidatorSetChanges[0].Header = message.NewHeader(&sibling.Header)
			p.ValidatorSetChanges[0].Certificate = sibling.Certificate
		},
	} {
		p, trusted := proofFrom(t, made, 9)
		change(p)
		if _, err := p.VerifyFrom(trusted); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// FuzzProofFromATrustedBlock verifies arbitrary proofs. A valid one must be that of a block in the chain.
func FuzzProofFromATrustedBlock(f *testing.F) {
	made := testchain.StakingChain()
	proof, trusted := proofFrom(f, made, 20)
	file, _ := json.Marshal(proof)
	f.Add(file)
	f.Add([]byte(`{"genesis":{},"start":{},"proof":{},"record":{}}`))

	f.Fuzz(func(t *testing.T, data []byte) {
		var p light.InclusionProof
		if json.Unmarshal(data, &p) != nil {
			return
		}

		v, err := p.VerifyFrom(trusted)
		fuzzcheck.CheckError(t, err)
		if err == nil && v.Header.Hash() != made.Blocks[v.Header.Height-1].Header.Hash() {
			t.Errorf("%s is accepted", data)
		}
	})
}

// BenchmarkProofAfter10000Epochs parses and verifies a proof file of a chain with four validators.
func BenchmarkProofAfter10000Epochs(b *testing.B) {
	const height = 10_002

	g := testchain.StakingGenesis()
	g.Params.Staking.EpochBlocks = 1
	made := testchain.New(g)
	made.AddUntil(height)

	run := func(b *testing.B, proof *light.InclusionProof, trusted *light.TrustedBlock) {
		file, _ := json.Marshal(proof)
		for b.Loop() {
			var p light.InclusionProof
			if err := json.Unmarshal(file, &p); err != nil {
				b.Fatal(err)
			}
			if _, err := p.VerifyFrom(trusted); err != nil {
				b.Fatal(err)
			}
		}

		b.ReportMetric(float64(len(file))/1e6, "MB")
		b.ReportMetric(float64(len(proof.ValidatorSetChanges)), "changes")
	}

	short, trusted := proofFrom(b, made, height-10)
	b.Run("genesis", func(b *testing.B) { run(b, made.InclusionProof(height, 0), nil) })
	b.Run("trusted", func(b *testing.B) { run(b, short, trusted) })
}
