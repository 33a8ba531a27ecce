package message_test

import (
	"encoding/json"
	"reflect"
	"testing"

	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// FuzzBlock parses arbitrary JSON as responses of a node. Accepted values must survive a round
// trip, and their verification must not panic.
func FuzzBlock(f *testing.F) {
	b := newTestBlock(3)
	set, err := types.NewValidatorSet([]types.Validator{{Name: "alice", Key: types.PublicKey{6}, VRFKey: types.PublicKey{7}, Stake: 10}})
	if err != nil {
		f.Fatal(err)
	}
	b.Header.Validators, b.Header.NextValidators = set.Hash(), set.Hash()
	cert := &types.Certificate{Height: b.Header.Height, Block: b.Header.Hash(), Signatures: []types.CertificateSignature{{Validator: types.PublicKey{6}}}}
	header := message.NewHeader(&b.Header)
	for _, v := range []any{
		message.NewBlock(b, cert, "alice", message.BlockOptions{IDs: true, Certified: true}), message.NewBlock(b, nil, "", message.BlockOptions{}),
		message.Proof{
			ID: b.Records[1].ID(), Height: 9, Index: 1, Count: 3, Root: b.Header.RecordsRoot, Path: types.MerkleProof(b.IDs(), 1),
			Header: header, Certificate: cert, Validators: set.List(),
		},
		message.ValidatorSetChange{Header: header, Certificate: cert, Validators: set.List()},
	} {
		text, err := json.Marshal(v)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(text)
	}
	f.Add([]byte(`{"items":[{"type":"leave"}],"header":{"proof":"zz"},"certificate":null,"timestamp":"2026-13-01T00:00:00Z"}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		var shown message.Block
		if checkRoundTrip(t, text, &shown, &message.Block{}) && shown.Header != nil {
			_, err := shown.Header.ToHeader()
			fuzzcheck.CheckError(t, err)
		}
		var proof message.Proof
		if checkRoundTrip(t, text, &proof, &message.Proof{}) {
			fuzzcheck.CheckError(t, proof.Check())
		}
		var change message.ValidatorSetChange
		if checkRoundTrip(t, text, &change, &message.ValidatorSetChange{}) {
			_, _, err := change.Decode()
			fuzzcheck.CheckError(t, err)
		}
	})
}

// checkRoundTrip parses a value, encodes it and parses the result.
func checkRoundTrip(t *testing.T, text []byte, into, again any) bool {
	t.Helper()
	var err error
	fuzzcheck.CheckMemory(t, len(text), func() { err = json.Unmarshal(text, into) })
	fuzzcheck.CheckError(t, err)
	if err != nil {
		return false
	}
	written, err := json.Marshal(into)
	if err != nil {
		t.Errorf("%s is accepted, but cannot be encoded: %v", text, err)
		return false
	}
	if err := json.Unmarshal(written, again); err != nil {
		t.Errorf("%s is accepted, but its encoding %s is not: %v", text, written, err)
	} else if back, err := json.Marshal(again); err != nil || !reflect.DeepEqual(back, written) {
		t.Errorf("%s is accepted and encoded as %s, and after another round trip as %s, %v", text, written, back, err)
	}
	return true
}
