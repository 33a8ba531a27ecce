package light_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/client/light"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// jsonRoundTrip returns a proof as read from a file.
func jsonRoundTrip(t testing.TB, r *light.InclusionProof) *light.InclusionProof {
	t.Helper()
	data, err := json.Marshal(r)
	if err != nil {
		t.Fatal(err)
	}
	out := &light.InclusionProof{}
	if err := json.Unmarshal(data, out); err != nil {
		t.Fatal(err)
	}
	return out
}

// Every record of a chain with validator set changes can be proved.
func TestInclusionProofs(t *testing.T) {
	made := testchain.FeatureChain()
	changes := 0
	for _, b := range made.Blocks {
		for i, record := range b.Records {
			r := jsonRoundTrip(t, made.InclusionProof(b.Header.Height, i))
			c, err := r.Verify()
			if err != nil {
				t.Fatalf("record %d of height %d: %v", i, b.Header.Height, err)
			}
			if c.Network != made.Genesis.Network() || c.Header.Hash() != b.Header.Hash() || c.TotalStake != b.Set.Total() ||
				len(c.Signers) != len(b.Certificate.Signatures) || 3*c.SignedStake <= 2*c.TotalStake || r.Record.ID() != record.ID() {
				t.Errorf("record %d of height %d: %+v", i, b.Header.Height, c)
			}
			changes = max(changes, len(r.ValidatorSetChanges))
		}
	}
	if changes < 3 {
		t.Errorf("the test chain has only %d validator set changes", changes)
	}
}

// lateInclusionProof returns the proof of a record after two validator set changes.
func lateInclusionProof(t testing.TB, made *testchain.Chain) *light.InclusionProof {
	t.Helper()
	for _, b := range made.Blocks {
		if len(b.Records) > 1 && len(made.ValidatorSetChanges(b.Header.Height)) == 2 {
			return jsonRoundTrip(t, made.InclusionProof(b.Header.Height, 1))
		}
	}
	t.Fatal("the test chain has no such block")
	return nil
}

// Any changed or missing part invalidates a proof.
func TestInvalidInclusionProofs(t *testing.T) {
	made := testchain.FeatureChain()
	other := types.KeyedAccount(testchain.Key("eve").Public())
	cases := map[string]struct {
		change func(r *light.InclusionProof)
		want   string
	}{
		"another id":               {func(r *light.InclusionProof) { r.Proof.ID[0] ^= 1 }, "its path does not lead to the root"},
		"another index":            {func(r *light.InclusionProof) { r.Proof.Index++ }, "its path does not lead to the root"},
		"another count":            {func(r *light.InclusionProof) { r.Proof.Count++ }, "names another root, count or height than its header"},
		"another root":             {func(r *light.InclusionProof) { r.Proof.Root[0] ^= 1 }, "names another root, count or height than its header"},
		"another hash in the path": {func(r *light.InclusionProof) { r.Proof.Path[0][0] ^= 1 }, "its path does not lead to the root"},
		"a truncated path":         {func(r *light.InclusionProof) { r.Proof.Path = r.Proof.Path[1:] }, "its path does not lead to the root"},
		"another header":           {func(r *light.InclusionProof) { r.Proof.Header.Time++ }, "a certificate of another block than its header"},
		"an incomplete header":     {func(r *light.InclusionProof) { r.Proof.Header.Proof = nil }, "has a proof of 0 bytes"},
		"no certificate":           {func(r *light.InclusionProof) { r.Proof.Certificate = nil }, "a certificate of another block than its header"},
		"a wrong signature": {func(r *light.InclusionProof) {
			r.Proof.Certificate.Signatures[0].Signature[0] ^= 1
		}, "invalid signature of"},
		"no quorum": {func(r *light.InclusionProof) {
			r.Proof.Certificate.Signatures = r.Proof.Certificate.Signatures[:1]
		}, "not more than two thirds"},
		"other validators":         {func(r *light.InclusionProof) { r.Proof.Validators[0].Stake++ }, "names other validators than its header binds"},
		"no validators":            {func(r *light.InclusionProof) { r.Proof.Validators = nil }, "0 validators"},
		"another record":           {func(r *light.InclusionProof) { r.Record = message.Item{Record: made.Blocks[0].Records[0]} }, "the record does not match the proof"},
		"no record":                {func(r *light.InclusionProof) { r.Record = message.Item{} }, "the record does not match the proof"},
		"a missing change":         {func(r *light.InclusionProof) { r.ValidatorSetChanges = r.ValidatorSetChanges[1:] }, "unknown validator set"},
		"no changes":               {func(r *light.InclusionProof) { r.ValidatorSetChanges = nil }, "unknown validator set"},
		"changes in another order": {func(r *light.InclusionProof) { slices.Reverse(r.ValidatorSetChanges) }, "unknown validator set"},
		"a duplicate change": {func(r *light.InclusionProof) {
			r.ValidatorSetChanges = append(r.ValidatorSetChanges, r.ValidatorSetChanges[1])
		}, "below that of the trusted validators"},
		"a change to other validators": {func(r *light.InclusionProof) {
			r.ValidatorSetChanges[1].Validators = r.ValidatorSetChanges[0].Validators
		}, "has other next validators"},
		"a change to no validators":    {func(r *light.InclusionProof) { r.ValidatorSetChanges[1].Validators = nil }, "0 validators"},
		"a change without certificate": {func(r *light.InclusionProof) { r.ValidatorSetChanges[0].Certificate = nil }, "the certificate is missing"},
		"a change with another certificate": {func(r *light.InclusionProof) {
			r.ValidatorSetChanges[0].Certificate = r.ValidatorSetChanges[1].Certificate
		}, "the certificate belongs to another height"},
		"no genesis": {func(r *light.InclusionProof) { r.Genesis = []byte("{}") }, "name is missing"},
		"the genesis of another network": {func(r *light.InclusionProof) {
			g := *made.Genesis
			g.Accounts = append(slices.Clone(g.Accounts), genesis.Account{Account: other, Balance: 1})
			r.Genesis, _ = json.Marshal(&g)
		}, "the block belongs to another network"},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			r := lateInclusionProof(t, made)
			c.change(r)
			if _, err := r.Verify(); err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("got %v, want …%s…", err, c.want)
			}
		})
	}
}

// A quorum of a validator set that is not part of the chain proves nothing.
func TestForgedValidatorSet(t *testing.T) {
	made := testchain.FeatureChain()
	forged := testchain.New(testchain.Genesis(map[string]uint64{"mallory": 100}, "anna", "ben"))
	forged.Add(forged.Transfer("anna", "ben", 5))
	b := forged.Blocks[0].Clone()
	b.Header.Network, b.Header.Height = made.Genesis.Network(), 30
	b.Recertify()
	r := jsonRoundTrip(t, made.InclusionProof(30-1, 0))
	r.Proof.ID, r.Proof.Height, r.Proof.Index, r.Proof.Count, r.Proof.Root, r.Proof.Path = b.Records[0].ID(), 30, 0, 1, b.Header.RecordsRoot, nil
	r.Proof.Header, r.Proof.Certificate, r.Proof.Validators = message.NewHeader(&b.Header), b.Certificate, b.Set.List()
	r.Record = message.Item{Record: b.Records[0]}
	if err := r.Proof.Check(); err != nil {
		t.Fatalf("the forged proof is inconsistent: %v", err)
	}
	if _, err := r.Verify(); err == nil || !strings.Contains(err.Error(), "unknown validator set") {
		t.Errorf("got %v", err)
	}
}

// A validator set cannot certify blocks of earlier heights.
func TestNextValidatorsCannotCertifyEarlierBlocks(t *testing.T) {
	made := testchain.FeatureChain()
	change := made.ValidatorSetChanges(testchain.FeatureChainBlocks)[0].Header.Height
	b := made.Blocks[change].Clone() // the first block of the new set
	b.Header.Height = 2
	b.Recertify()
	r := jsonRoundTrip(t, made.InclusionProof(change+1, 0))
	r.Proof.Height, r.Proof.Header, r.Proof.Certificate = 2, message.NewHeader(&b.Header), b.Certificate
	if _, err := r.Verify(); err == nil || !strings.Contains(err.Error(), "below that of the trusted validators") {
		t.Errorf("got %v", err)
	}
}

// A changed byte in the file either does not matter or invalidates the proof.
func TestAnyByteChanged(t *testing.T) {
	made := testchain.FeatureChain()
	r := lateInclusionProof(t, made)
	data, err := json.Marshal(r)
	if err != nil {
		t.Fatal(err)
	}
	rapid.Check(t, func(rt *rapid.T) {
		changed := slices.Clone(data)
		changed[rapid.IntRange(0, len(data)-1).Draw(rt, "at")] ^= rapid.Byte().Draw(rt, "by")
		out := &light.InclusionProof{}
		if json.Unmarshal(changed, out) != nil {
			return
		}
		c, err := out.Verify()
		if err == nil && (c.Network != made.Genesis.Network() || out.Proof.ID != r.Proof.ID || out.Record.ID() != r.Record.ID() || c.Header.Hash() != r.Proof.Certificate.Block) {
			rt.Fatalf("%s is accepted as %s in %s of %s", changed, out.Proof.ID, c.Header.Hash(), c.Network)
		}
	})
}
