package signaturecache_test

import (
	"crypto/ed25519"
	"slices"
	"testing"

	"github.com/posnet/posnet/node/internal/signaturecache"
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/types"
)

var alice, bob = types.NewPrivateKey([32]byte{1}), types.NewPrivateKey([32]byte{2})

// Single and batch verification have the same results with the cache, wherever the known signatures are.
func TestSignatures(t *testing.T) {
	signaturecache.Enable()

	message := []byte("a message")
	known := alice.Sign(message)
	if !signaturecache.Contains(alice.Public(), message, known[:]) {
		t.Fatal("a new signature is not in the cache")
	}

	seed := bob.Seed()
	unknown := types.Signature(ed25519.Sign(ed25519.NewKeyFromSeed(seed[:]), message))
	damaged := known
	damaged[40]++

	cases := []struct {
		key       types.PublicKey
		message   []byte
		signature types.Signature
		valid     bool
	}{
		{bob.Public(), message, known, false},
		{alice.Public(), message, known, true},
		{alice.Public(), message[1:], known, false},
		{bob.Public(), message, unknown, true},
		{alice.Public(), message, damaged, false},
	}
	for i, c := range cases {
		if types.VerifySignature(c.key, c.message, c.signature) != c.valid {
			t.Errorf("case %d: want %v", i, c.valid)
		}
	}

	for subset := range 1 << len(cases) {
		var batch types.SignatureBatch
		var want []bool
		for i, c := range cases {
			if subset>>i&1 == 1 {
				batch.Add(c.key, c.message, c.signature)
				want = append(want, c.valid)
			}
		}

		if got := batch.Verify(); !slices.Equal(got, want) {
			t.Errorf("cases %05b: got %v, want %v", subset, got, want)
		}
	}
}

// The first verification adds a valid record, which must not make a similar one valid.
func TestRecords(t *testing.T) {
	signaturecache.Enable()

	verifier := types.RecordVerifier{Network: types.Hash{1}, Authority: alice.Public()}
	valid := (&types.Record{Type: types.StakeChange, Name: "bob", Stake: 5}).Sign(verifier.Network, alice)
	forged := *valid
	forged.Stake++
	forged.Finalize()

	unfinalized := &types.Record{Type: valid.Type, Name: valid.Name, Stake: valid.Stake, Signature: valid.Signature}
	forgedUnfinalized := &types.Record{Type: valid.Type, Name: valid.Name, Stake: forged.Stake, Signature: valid.Signature}

	cases := []struct {
		verifier types.RecordVerifier
		record   *types.Record
		isValid  bool
	}{
		{verifier, valid, true},
		{verifier, &forged, false},
		{verifier, unfinalized, true},
		{verifier, forgedUnfinalized, false},
		{types.RecordVerifier{Network: types.Hash{2}, Authority: alice.Public()}, valid, false},
		{types.RecordVerifier{Network: verifier.Network, Authority: bob.Public()}, valid, false},
	}
	for i, c := range slices.Concat(cases, cases) {
		if _, errs := c.verifier.Verify([]*types.Record{c.record}); (errs[0] == nil) != c.isValid {
			t.Errorf("case %d: got %v", i, errs[0])
		}
	}

	if !signaturecache.ContainsRecord(alice.Public(), verifier.Network, valid.ID()) {
		t.Error("a verified record is not in the cache")
	}
}

// A known record is left out of the batch, so the others have different indexes there. A forged one must stay invalid.
func TestForgedRecordAmongValidOnes(t *testing.T) {
	signaturecache.Enable()

	verifier := types.RecordVerifier{Network: types.Hash{3}, Authority: alice.Public()}
	signedBy := func(key types.PrivateKey, name string) *types.Record {
		return (&types.Record{Type: types.StakeChange, Name: name, Stake: 5}).Sign(verifier.Network, key)
	}
	known, forged, unknown := signedBy(alice, "known"), signedBy(bob, "forged"), signedBy(alice, "unknown")
	verifier.Verify([]*types.Record{known})

	for node := range 2 {
		_, errs := verifier.Verify([]*types.Record{known, forged, unknown})
		if errs[0] != nil || errs[1] == nil || errs[2] != nil {
			t.Errorf("node %d: got %v, want an error only for the second record", node, errs)
		}
	}
}

func TestProofs(t *testing.T) {
	signaturecache.Enable()

	seed := lottery.Seed{1}
	proof := lottery.Prove(alice, seed, 7)
	want, _ := lottery.ProofToOutput(proof)
	if got, err := lottery.Verify(alice.Public(), seed, 7, proof); err != nil || got != want {
		t.Errorf("the output is %x (%v), want %x", got, err, want)
	}

	if _, err := lottery.Verify(bob.Public(), seed, 7, proof); err == nil {
		t.Error("the proof is valid for another key")
	}
	if _, err := lottery.Verify(alice.Public(), seed, 8, proof); err == nil {
		t.Error("the proof is valid for another height")
	}
}
