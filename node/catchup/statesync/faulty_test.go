package statesync

import (
	"bytes"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/types"
)

// tampering changes the content of a response. nil sends no response.
type tampering func(p Piece, content []byte) []byte

// tamperOffer changes the parts of an offer. All other pieces are valid.
func tamperOffer(change func(header, next *types.Header, c *types.Certificate, manifest []byte) []byte) tampering {
	return func(p Piece, content []byte) []byte {
		if p.Kind != KindOffer {
			return content
		}
		o, err := decodeOffer(content)
		if err != nil {
			panic(err)
		}
		d := types.NewDecoder(content)
		d.Bytes(len(content))
		d.Bytes(len(content))
		manifest := change(o.header, o.next, o.certificate, bytes.Clone(d.Bytes(len(content))))
		return encodeOffer(o.header, o.next, o.certificate.Encode(), manifest)
	}
}

func tamperChunk(change func(content []byte) []byte) tampering {
	return func(p Piece, content []byte) []byte {
		if p.Kind != KindChunk {
			return content
		}
		return change(content)
	}
}

func tamperEntries(change func([]ledger.Change) []ledger.Change) tampering {
	return tamperChunk(func(content []byte) []byte {
		entries, _ := decodeChunk(content)
		return encodeChunk(change(entries))
	})
}

func tamperSetChanges(change func([]blockmeta.ValidatorSetChange) []blockmeta.ValidatorSetChange) tampering {
	return func(p Piece, content []byte) []byte {
		changes, _ := DecodeSetChanges(content)
		if p.Kind != KindSetChanges || len(changes) == 0 {
			return content
		}
		return EncodeSetChanges(change(changes))
	}
}

// certify replaces the certificate of a header by one of these validators.
func certify(h *types.Header, c *types.Certificate, validators ...string) {
	*c = types.Certificate{Height: h.Height, Block: h.Hash()}
	message := types.VoteSignBytes(h.Network, types.Precommit, c.Height, c.Round, c.Block)
	for _, name := range validators {
		key := testchain.Key(name)
		c.Signatures = append(c.Signatures, types.CertificateSignature{Validator: key.Public(), Signature: key.Sign(message)})
	}
}

// changeState makes an offer of another state that is consistent but for the certificate.
func changeState(next *types.Header, manifest []byte) {
	manifest[len(manifest)-1] ^= 1
	m, _ := ledger.DecodeSnapshotManifest(manifest)
	next.State = m.Root()
}

// soleValidator is a set of v2 alone.
func soleValidator() *types.ValidatorSet {
	set, _ := types.NewValidatorSet([]types.Validator{{Name: "v2", Key: testchain.Key("v2").Public(), Stake: 1}})
	return set
}

var tamperings = map[string]tampering{
	"no response":                 func(Piece, []byte) []byte { return nil },
	"no snapshot":                 func(Piece, []byte) []byte { return []byte{} },
	"garbage":                     func(Piece, []byte) []byte { return []byte("garbage") },
	"a missing byte":              func(_ Piece, content []byte) []byte { return content[:len(content)-1] },
	"an extra byte":               func(_ Piece, content []byte) []byte { return append(bytes.Clone(content), 0) },
	"no response after the offer": tamperChunk(func([]byte) []byte { return nil }),
	"a changed balance": tamperChunk(func(content []byte) []byte {
		content = bytes.Clone(content)
		content[len(content)-1] ^= 1
		return content
	}),
	"a missing entry": tamperEntries(func(entries []ledger.Change) []ledger.Change { return entries[1:] }),
	"an entry twice":  tamperEntries(func(entries []ledger.Change) []ledger.Change { return append(entries, entries[0]) }),
	"no entries":      tamperEntries(func([]ledger.Change) []ledger.Change { return nil }),
	"an extra entry": tamperEntries(func(entries []ledger.Change) []ledger.Change {
		return append(entries, ledger.Change{Key: []byte("a"), Value: []byte("b")})
	}),
	"another manifest": tamperOffer(func(_, _ *types.Header, _ *types.Certificate, manifest []byte) []byte {
		manifest[len(manifest)-1] ^= 1
		return manifest
	}),
	"another state": tamperOffer(func(_, next *types.Header, _ *types.Certificate, manifest []byte) []byte {
		changeState(next, manifest)
		return manifest
	}),
	"another state, certified by one validator": tamperOffer(func(_, next *types.Header, c *types.Certificate, manifest []byte) []byte {
		changeState(next, manifest)
		certify(next, c, "v2")
		return manifest
	}),
	"a certificate without quorum": tamperOffer(func(_, next *types.Header, c *types.Certificate, manifest []byte) []byte {
		certify(next, c, "v2", "v3")
		return manifest
	}),
	"a certificate with a repeated signature": tamperOffer(func(_, next *types.Header, c *types.Certificate, manifest []byte) []byte {
		certify(next, c, "v2", "v2", "v2")
		return manifest
	}),
	"other validators": tamperOffer(func(_, next *types.Header, c *types.Certificate, manifest []byte) []byte {
		next.Validators = soleValidator().Hash()
		certify(next, c, "v2")
		return manifest
	}),
	"another parent": tamperOffer(func(header, _ *types.Header, _ *types.Certificate, manifest []byte) []byte {
		header.Time++
		return manifest
	}),
	"another network": tamperOffer(func(_, next *types.Header, c *types.Certificate, manifest []byte) []byte {
		next.Network = types.SumHash([]byte("another"))
		certify(next, c, "v0", "v1", "v2")
		return manifest
	}),
	"the genesis state": tamperOffer(func(header, next *types.Header, c *types.Certificate, manifest []byte) []byte {
		header.Height, next.Height = 0, 1
		next.Prev = header.Hash()
		certify(next, c, "v0", "v1", "v2")
		return manifest
	}),
	"a set change with a forged signature": tamperSetChanges(func(changes []blockmeta.ValidatorSetChange) []blockmeta.ValidatorSetChange {
		changes[0].Certificate.Signatures[0].Signature[0] ^= 1
		return changes
	}),
	"a set change to other validators": tamperSetChanges(func(changes []blockmeta.ValidatorSetChange) []blockmeta.ValidatorSetChange {
		changes[0].Validators = soleValidator()
		return changes
	}),
	"a missing set change": tamperSetChanges(func(changes []blockmeta.ValidatorSetChange) []blockmeta.ValidatorSetChange { return changes[1:] }),
	"no set changes":       tamperSetChanges(func([]blockmeta.ValidatorSetChange) []blockmeta.ValidatorSetChange { return nil }),
	"repeated set changes": tamperSetChanges(func(changes []blockmeta.ValidatorSetChange) []blockmeta.ValidatorSetChange {
		return append(changes, changes...)
	}),
	"a set change above the snapshot": tamperSetChanges(func(changes []blockmeta.ValidatorSetChange) []blockmeta.ValidatorSetChange {
		changes[0].Header.Height = 1000
		return changes
	}),
}

// The client installs nothing that it cannot verify, and then uses the snapshot of another peer.
func TestFaultyPeers(t *testing.T) {
	for name, tamper := range tamperings {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := newTestNetwork(t, 0, 5)
				faulty, c := n.addPeer(), n.clients[0]
				faulty.respond = tamper
				n.wait(2 * int(responseTimeout/time.Second))
				if c.expectHeight(0); len(faulty.requests) == 0 || len(faulty.requests) > 100 {
					t.Errorf("the faulty peer got %d requests", len(faulty.requests))
				}
				n.addPeer()
				n.wait(int(responseTimeout / time.Second))
				c.expectHeight(snapshotHeight)
			})
		})
	}
}

// Set changes that came with an invalid offer do not prevent the download of an older snapshot,
// although they are valid.
func TestSetChangesOfInvalidOffer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTestNetwork(t, 0, 5)
		faulty, c := n.addPeer(), n.clients[0]
		faulty.respond = func(p Piece, content []byte) []byte {
			if p.Kind != KindOffer {
				return content
			}
			header, next := &n.source.Blocks[chainHeight-2].Header, n.source.Blocks[chainHeight-1].Header
			next.State = types.Hash{7}
			return encodeOffer(header, &next, n.source.Blocks[chainHeight-1].Certificate.Encode(), append([]byte{0}, next.State[:]...))
		}
		n.wait(10)
		c.expectHeight(0)
		if last := faulty.requests[len(faulty.requests)-1]; last.Kind != KindSetChanges || last.Index != chainHeight-1 {
			t.Errorf("the last request was for %v", last)
		}
		c.disconnect(faulty)
		n.addPeer()
		n.wait(10)
		c.expectHeight(snapshotHeight)
	})
}
