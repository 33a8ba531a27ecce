package statesync

import (
	"bytes"
	"fmt"

	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/types"
)

// offer describes a snapshot of the state after a block.
type offer struct {
	header      *types.Header // of the block
	next        *types.Header // of the next block, which contains the digest of the state
	certificate *types.Certificate
	manifest    *ledger.SnapshotManifest
	rawManifest []byte
}

func (o *offer) height() uint64 { return o.header.Height }

// sameSnapshot reports whether two offers have the same chunks. Their certificates usually differ: each
// node stores the first quorum that it receives.
func (o *offer) sameSnapshot(other *offer) bool {
	return *o.next == *other.next && bytes.Equal(o.rawManifest, other.rawManifest)
}

func encodeOffer(header, next *types.Header, certificate, manifest []byte) []byte {
	e := types.NewEncoder("", 16+2*blockmeta.MaxHeaderBytes+len(certificate)+len(manifest))
	e.Bytes(header.Encode())
	e.Bytes(blockmeta.EncodeCertifiedHeader(next, certificate))
	e.Bytes(manifest)
	return e.Data()
}

// decodeOffer reads an offer and checks that its parts are consistent. It does not check the
// certificate.
func decodeOffer(raw []byte) (*offer, error) {
	d := types.NewDecoder(raw)
	header, next, manifest := d.Bytes(blockmeta.MaxHeaderBytes), d.Bytes(blockmeta.MaxHeaderBytes+blockmeta.MaxCertificateBytes+8), d.Bytes(len(raw))
	if err := d.Finish(); err != nil {
		return nil, err
	}
	o := &offer{rawManifest: manifest}
	var err error
	if o.header, err = types.DecodeHeader(header); err != nil {
		return nil, err
	}
	if o.next, o.certificate, err = blockmeta.DecodeCertifiedHeader(next); err != nil {
		return nil, err
	}
	if o.manifest, err = ledger.DecodeSnapshotManifest(manifest); err != nil {
		return nil, err
	}
	switch {
	case o.next.Height != o.header.Height+1 || o.next.Prev != o.header.Hash():
		return nil, fmt.Errorf("block %d of the snapshot is not the parent of block %d", o.header.Height, o.next.Height)
	case o.next.State != o.manifest.Root():
		return nil, fmt.Errorf("the manifest of the snapshot has the digest %s, block %d has %s", o.manifest.Root().Short(), o.next.Height, o.next.State.Short())
	}
	return o, types.CheckHeight(o.next.Height)
}

// minEntryBytes is the size of the smallest encoded entry of the state.
const minEntryBytes = 8 + 1

func encodeChunk(entries []ledger.Change) []byte {
	size := 4
	for _, entry := range entries {
		size += 8 + len(entry.Key) + len(entry.Value)
	}
	e := types.NewEncoder("", size)
	e.Uint32(uint32(len(entries)))
	for _, entry := range entries {
		e.Bytes(entry.Key)
		e.Bytes(entry.Value)
	}
	return e.Data()
}

// decodeChunk reads entries that share memory with raw.
func decodeChunk(raw []byte) ([]ledger.Change, error) {
	d := types.NewDecoder(raw)
	entries := make([]ledger.Change, d.Count(minEntryBytes, ledger.MaxChunkBytes/minEntryBytes))
	for i := range entries {
		entries[i] = ledger.Change{Key: d.Bytes(len(raw)), Value: d.Bytes(len(raw))}
		if len(entries[i].Key) == 0 || len(entries[i].Value) == 0 {
			return nil, fmt.Errorf("entry %d of a chunk has no key or no value", i)
		}
	}
	return entries, d.Finish()
}
