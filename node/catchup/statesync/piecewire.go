package statesync

import (
	"bytes"
	"fmt"

	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/types"
)

// This file encodes the messages of state sync, and the pieces that backfill requests with them.

// The kinds of pieces. A peer responds to a kind that it does not know with an empty piece.
const (
	KindOffer      uint8 = iota + 1 // the newest snapshot
	KindSetChanges                  // changes of the validators from height Height to height Index
	KindChunk                       // chunk Index of the snapshot of height Height
	KindSeeds                       // the seeds from height Index down to height Height
)

// Piece identifies what a node requests. A request is a piece, a response is a piece and
// its content. The content is empty if the peer does not have it.
type Piece struct {
	Kind   uint8
	Height uint64
	Index  uint64
}

const encodedPieceBytes = 1 + 8 + 8

func (p Piece) String() string {
	return fmt.Sprintf("piece %d.%d of height %d", p.Kind, p.Index, p.Height)
}

// Encode returns a response, or a request if the content is empty.
func (p Piece) Encode(content []byte) []byte {
	e := types.NewEncoder("", encodedPieceBytes+len(content))
	e.Uint8(p.Kind)
	e.Uint64(p.Height)
	e.Uint64(p.Index)
	e.Fixed(content)
	return e.Data()
}

// DecodePiece decodes the output of Piece.Encode. The content shares raw.
func DecodePiece(raw []byte) (p Piece, content []byte, err error) {
	if len(raw) < encodedPieceBytes {
		return p, nil, fmt.Errorf("a state sync message has %d bytes, expected at least %d", len(raw), encodedPieceBytes)
	}
	d := types.NewDecoder(raw[:encodedPieceBytes])
	p = Piece{Kind: d.Uint8(), Height: d.Uint64(), Index: d.Uint64()}
	return p, raw[encodedPieceBytes:], d.Finish()
}

// A page of validator set changes has at most maxSetChangesBytes, except if its only change is
// larger. The largest change has a header, a certificate and 100 validators.
const (
	maxSetChangeBytes  = blockmeta.MaxHeaderBytes + blockmeta.MaxCertificateBytes + 64<<10
	maxSetChangesBytes = 512 << 10
	maxSetChanges      = 1000 // the smallest have half a kilobyte
)

// EncodeSetChanges encodes as many of the first changes as fit a page.
func EncodeSetChanges(changes []blockmeta.ValidatorSetChange) []byte {
	count, list := 0, types.NewEncoder("", 0)
	for _, c := range changes {
		e := types.NewEncoder("", 0)
		e.Bytes(blockmeta.EncodeCertifiedHeader(c.Header, c.Certificate.Encode()))
		e.Bytes(c.Validators.Encode())
		if count > 0 && len(list.Data())+len(e.Data()) > maxSetChangesBytes-8 {
			break
		}
		list.Bytes(e.Data())
		count++
	}
	e := types.NewEncoder("", 4+len(list.Data()))
	e.Uint32(uint32(count))
	e.Fixed(list.Data())
	return e.Data()
}

// DecodeSetChanges decodes the output of EncodeSetChanges. It verifies nothing.
func DecodeSetChanges(raw []byte) ([]blockmeta.ValidatorSetChange, error) {
	d := types.NewDecoder(raw)
	changes := make([]blockmeta.ValidatorSetChange, d.Count(8, maxSetChanges))
	for i := range changes {
		c, one := &changes[i], types.NewDecoder(d.Bytes(maxSetChangeBytes))
		header, validators := one.Bytes(maxSetChangeBytes), one.Bytes(maxSetChangeBytes)
		if err := one.Finish(); err != nil {
			return nil, err
		}
		var err error
		if c.Header, c.Certificate, err = blockmeta.DecodeCertifiedHeader(header); err != nil {
			return nil, err
		}
		if c.Validators, err = types.DecodeValidatorSet(validators); err != nil {
			return nil, err
		}
		if !bytes.Equal(c.Validators.Encode(), validators) {
			return nil, fmt.Errorf("the validators after height %d are not sorted", c.Header.Height)
		}
	}
	return changes, d.Finish()
}
