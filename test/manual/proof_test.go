package manual_test

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/client/light"
	"github.com/posnet/posnet/node/rpc/message"
)

// hexBytes is a byte string that is hexadecimal in JSON.
type hexBytes []byte

func (h *hexBytes) UnmarshalText(text []byte) (err error) {
	*h, err = hex.DecodeString(string(text))
	return err
}

// The JSON of a proof, as a reader of protocol.md would decode it without code of posnet.
type (
	plainValidator struct {
		Name            string
		Key, VRFKey     hexBytes
		Stake, DrawFrom uint64
	}
	plainHeader struct {
		Network, Prev, RecordsRoot, State, Validators, NextValidators, Proof, Winner, Proposer hexBytes
		Height                                                                                 uint64
		Round, Records                                                                         uint32
		Time                                                                                   time.Time
	}
	plainCertificate struct {
		Height     uint64
		Round      uint32
		Block      hexBytes
		Signatures []struct{ Validator, Signature hexBytes }
	}
	plainProof struct {
		ID           hexBytes
		Index, Count uint32
		Path         []hexBytes
		Header       plainHeader
		Certificate  plainCertificate
		Validators   []plainValidator
	}
)

func u32(v uint32) []byte { return binary.BigEndian.AppendUint32(nil, v) }
func u64(v uint64) []byte { return binary.BigEndian.AppendUint64(nil, v) }

func sum(parts ...[]byte) []byte {
	h := sha256.Sum256(bytes.Join(parts, nil))
	return h[:]
}

func (h *plainHeader) hash() []byte {
	return sum([]byte("posnet/header/v1"), h.Network, u64(h.Height), u32(h.Round), u64(uint64(h.Time.UnixNano())), h.Prev, h.RecordsRoot,
		u32(h.Records), h.State, h.Validators, h.NextValidators, h.Proof, h.Winner, h.Proposer)
}

func setHash(set []plainValidator) []byte {
	set = slices.Clone(set)
	slices.SortFunc(set, func(a, b plainValidator) int { return bytes.Compare(a.Key, b.Key) })
	text := []byte("posnet/validators/v1")
	for _, v := range set {
		text = slices.Concat(text, u32(uint32(len(v.Name))), []byte(v.Name), v.Key, v.VRFKey, u64(v.Stake), u64(v.DrawFrom))
	}
	return sum(text)
}

// certified performs the steps 2 and 3 for a header and its certificate.
func certified(network []byte, trusted []plainValidator, h *plainHeader, c *plainCertificate) error {
	switch {
	case !bytes.Equal(h.Network, network):
		return fmt.Errorf("another network")
	case !bytes.Equal(h.Validators, setHash(trusted)):
		return fmt.Errorf("other validators than the trusted ones")
	case !bytes.Equal(c.Block, h.hash()):
		return fmt.Errorf("the certificate is of another block")
	}
	signed := slices.Concat([]byte("posnet/vote/v1"), network, []byte{2}, u64(c.Height), u32(c.Round), c.Block)
	var all, stake uint64
	for _, v := range trusted {
		all += v.Stake
		for _, s := range c.Signatures {
			// The standard library is stricter than ZIP-215, but accepts the signatures of this network.
			if bytes.Equal(s.Validator, v.Key) && ed25519.Verify(ed25519.PublicKey(v.Key), signed, s.Signature) {
				stake += v.Stake
				break
			}
		}
	}
	if 3*stake <= 2*all {
		return fmt.Errorf("%d of %d is not a quorum", stake, all)
	}
	return nil
}

// leadsToRoot performs step 4.
func (p *plainProof) leadsToRoot() bool {
	f, s, at := p.Index, p.Count-1, sum([]byte{0}, p.ID)
	for _, step := range p.Path {
		if f%2 == 1 || f == s {
			at = sum([]byte{1}, step, at)
			for f%2 == 0 && f != 0 {
				f, s = f/2, s/2
			}
		} else {
			at = sum([]byte{1}, at, step)
		}
		f, s = f/2, s/2
	}
	return s == 0 && bytes.Equal(at, p.Header.RecordsRoot)
}

// documentedResponse returns the response to a request in a document.
func documentedResponse(t *testing.T, document, request string) json.RawMessage {
	t.Helper()
	_, rest, _ := strings.Cut(document, "\n→ "+request)
	_, rest, ok := strings.Cut(rest, "\n← ")
	if !ok {
		t.Fatalf("api.md has no response to %s", request)
	}
	var response struct{ Response json.RawMessage }
	if err := json.NewDecoder(strings.NewReader(rest)).Decode(&response); err != nil {
		t.Fatalf("%s: %v", request, err)
	}
	return response.Response
}

// The proof in api.md passes the five steps of protocol.md, which this test performs without code
// of posnet, and the Go client accepts it.
func TestWorkedProof(t *testing.T) {
	raw, err := os.ReadFile(docsDir + "api.md")
	if err != nil {
		t.Fatal(err)
	}
	document := string(raw)
	var start struct {
		NetworkID hexBytes
		Genesis   json.RawMessage
	}
	read(t, documentedResponse(t, document, `{"op":"genesis"}`), &start)
	var compact bytes.Buffer
	if err := json.Compact(&compact, start.Genesis); err != nil {
		t.Fatal(err)
	}
	network := sum([]byte("posnet/network/v1"), compact.Bytes())
	if !bytes.Equal(network, start.NetworkID) {
		t.Fatalf("step 1: the hash of the genesis is %x, the network's id %x", network, start.NetworkID)
	}
	var first struct{ Validators []plainValidator }
	read(t, start.Genesis, &first)
	for i := range first.Validators {
		first.Validators[i].DrawFrom = 1
	}
	var changes struct{ Handovers []message.ValidatorSetChange }
	read(t, documentedResponse(t, document, `{"op":"handovers"}`), &changes)
	if len(changes.Handovers) != 0 {
		t.Fatal("step 2: api.md has validator set changes, which this test does not support")
	}
	response := documentedResponse(t, document, `{"op":"proof"`)
	var p plainProof
	read(t, response, &p)
	if err := certified(network, first.Validators, &p.Header, &p.Certificate); err != nil {
		t.Errorf("step 3: %v", err)
	}
	if !p.leadsToRoot() {
		t.Error("step 4: the path does not lead to the root")
	}

	r := light.InclusionProof{Genesis: start.Genesis}
	read(t, response, &r.Proof)
	var found message.Record
	read(t, documentedResponse(t, document, `{"op":"record","args":{"id":"`+r.Proof.ID.String()), &found)
	r.Record = *found.Record
	if c, err := r.Verify(); err != nil || !bytes.Equal(c.Network[:], network) {
		t.Errorf("the client: %+v, %v", c, err)
	}
}

func read(t *testing.T, text json.RawMessage, into any) {
	t.Helper()
	if err := json.Unmarshal(text, into); err != nil {
		t.Fatal(err)
	}
}
