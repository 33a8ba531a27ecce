package releasetest

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/posnet/posnet/client/light"
)

func (f *fixture) trustedProof() (proof *light.InclusionProof, trustedBlock string) {
	f.decode("trusted-proof.json", &proof)
	if proof.Start == nil || len(proof.ValidatorSetChanges) == 0 || len(proof.Record.Data) == 0 {
		f.Fatalf("the proof lacks a start, a change of the validators, or data: %+v", proof)
	}

	return proof, strings.TrimSpace(string(f.read("trusted-block.txt")))
}

func TestProofNeedsItsTrustedBlock(t *testing.T) {
	needsProgram(t)

	forEachFixture(t, []string{stakingKind, waitingKind}, func(f *fixture) {
		proof, trustedBlock := f.trustedProof()
		const file = "--check=trusted-proof.json"

		f.posnet("proof", file, "--trust", trustedBlock)
		f.checkFails("needs a trusted block", "proof", file, "--network", f.status.NetworkID.String())

		wrongHash := fmt.Sprintf("%d:%s", proof.Start.Header.Height, f.status.HeadHash)
		f.checkFails("is not the trusted block", "proof", file, "--trust", wrongHash)

		otherBlock := fmt.Sprintf("%d:%s", f.status.Height, f.status.HeadHash)
		f.checkFails("the trusted block has height", "proof", file, "--trust", otherBlock)
	})
}

func TestTamperedProofIsRejected(t *testing.T) {
	needsProgram(t)

	type proof = light.InclusionProof

	changesByError := map[string]func(p *proof){
		"does not match the proof":  func(p *proof) { p.Record.Data[0]++ },
		"does not lead to the root": func(p *proof) { p.Proof.Path[0][0]++ },
		"invalid signature":         func(p *proof) { p.Proof.Certificate.Signatures[0].Signature[0]++ },
		"names other validators":    func(p *proof) { p.Start.Validators[0].Stake++ },
		"unknown validator set":     func(p *proof) { p.ValidatorSetChanges = p.ValidatorSetChanges[:len(p.ValidatorSetChanges)-1] },
	}

	forEachFixture(t, []string{stakingKind, waitingKind}, func(f *fixture) {
		// write returns the command that checks a changed copy of the proof.
		write := func(change func(p *proof)) []string {
			p, trustedBlock := f.trustedProof()
			change(p)

			text, err := json.Marshal(p)
			f.must(err)
			f.must(os.WriteFile(f.path("copy.json"), text, 0o600))

			return []string{"proof", "--check", "copy.json", "--trust", trustedBlock}
		}

		f.posnet(write(func(*proof) {})...)
		for want, change := range changesByError {
			f.checkFails(want, write(change)...)
		}

		// From version 3 on, a verifier can skip changes.
		withoutFirst := write(func(p *proof) { p.ValidatorSetChanges = p.ValidatorSetChanges[1:] })
		if f.genesis.Version() < 3 {
			f.checkFails("unknown validator set", withoutFirst...)
		} else {
			f.posnet(withoutFirst...)
		}
	})
}
