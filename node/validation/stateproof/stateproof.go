// Package stateproof transfers the accounts of a network, with everything that a client needs to
// verify them.
//
// A header contains the digest of the state before its block. So the proof consists of the state
// before the newest block and of that block with its certificate. The client verifies the digest,
// and executes the block to get the newest state.
package stateproof

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
	"github.com/posnet/posnet/node/validation/replay"
)

// maxItemBytes limits one item. The largest is a block.
const maxItemBytes = 2 * types.MaxBlockBytes

// StateView is the state on disk, which is one height behind the newest block. It does not change.
type StateView interface {
	State(yield func(key, value []byte) error) error
}

// History reads committed blocks.
type History interface {
	Block(height uint64) (*types.Block, *types.Certificate, error)
}

// Write writes the proof of the newest state. The format is a sequence of byte strings of types.Encoder:
// key and value of each entry, an empty string, the block and the certificate. The error has the kind NotFound if the network has no block yet, or if the next block is needed as proof.
func Write(w io.Writer, view StateView, h History) error {
	height, err := ledger.StoredHeight(view.State)
	if err != nil {
		return err
	}
	block, certificate, err := h.Block(height + 1)
	if errdefs.KindOf(err) == errdefs.NotFound {
		return errdefs.NotFound.Errorf("the state of height %d is proved by the next block, which does not exist yet: try again after it", height)
	}
	if err != nil {
		return err
	}
	out := bufio.NewWriterSize(w, 64<<10)
	err = view.State(func(key, value []byte) error { return writeItems(out, key, value) })
	if err != nil {
		return err
	}
	if err := writeItems(out, nil, block.Encode(), certificate.Encode()); err != nil {
		return err
	}
	return out.Flush()
}

func writeItems(w *bufio.Writer, items ...[]byte) error {
	for _, item := range items {
		if _, err := w.Write(binary.BigEndian.AppendUint32(w.AvailableBuffer(), uint32(len(item)))); err != nil {
			return err
		}
		if _, err := w.Write(item); err != nil {
			return err
		}
	}
	return nil
}

// Proof is a received state that is not verified yet.
type Proof struct {
	data        []byte // as received, because slices of small entries would need many times the memory
	block       *types.Block
	certificate *types.Certificate
}

// ErrTooLarge is the error for a state that is larger than the receiver accepts.
var ErrTooLarge = errors.New("the state is too large")

// Read reads a proof of at most limit bytes.
func Read(r io.Reader, limit int64) (*Proof, error) {
	data, err := io.ReadAll(io.LimitReader(r, limit+1))
	if err != nil {
		return nil, fmt.Errorf("the state is incomplete: %w", err)
	}
	if int64(len(data)) > limit {
		return nil, fmt.Errorf("%w: it has more than %d bytes", ErrTooLarge, limit)
	}
	p := &Proof{data: data}
	d := types.NewDecoder(data)
	_ = readEntries(d, func(_, _ []byte) error { return nil }) // Finish returns errors of d
	block, certificate := d.Bytes(maxItemBytes), d.Bytes(maxItemBytes)
	if err := d.Finish(); err != nil {
		return nil, fmt.Errorf("invalid state: %w", err)
	}
	if p.block, err = types.DecodeBlock(block); err != nil {
		return nil, err
	}
	p.certificate, err = types.DecodeCertificate(certificate)
	return p, err
}

// readEntries calls yield with each entry. The entries are not verified.
func readEntries(d *types.Decoder, yield func(key, value []byte) error) error {
	for {
		key := d.Bytes(maxItemBytes)
		if len(key) == 0 {
			return d.Err()
		}
		if err := yield(key, d.Bytes(maxItemBytes)); err != nil {
			return err
		}
	}
}

// Height returns the height of the newest block.
func (p *Proof) Height() uint64 { return p.block.Header.Height }

// VerifyPrevious returns the state before the newest block. It executes no block, so that it can verify
// networks with other rules. The tracker must have followed the validators to the newest block.
func (p *Proof) VerifyPrevious(g *genesis.Genesis, tracker *validation.ValidatorTracker) (*ledger.State, validation.Head, error) {
	header := &p.block.Header
	if err := tracker.Check(header, p.certificate); err != nil {
		return nil, validation.Head{}, err
	}
	before, err := ledger.Load(g, func(yield func(key, value []byte) error) error { return readEntries(types.NewDecoder(p.data), yield) })
	if err != nil {
		return nil, validation.Head{}, err
	}
	if digest := before.Digest(); digest != header.State {
		return nil, validation.Head{}, fmt.Errorf("the state before block %d has the digest %s, but the block has %s", header.Height, digest.Short(), header.State.Short())
	}
	return before, validation.Head{Height: header.Height - 1, Hash: header.Prev, Time: before.NextTime(0)}, nil
}

// Verify returns the state after the newest block. It is like VerifyPrevious otherwise.
func (p *Proof) Verify(g *genesis.Genesis, tracker *validation.ValidatorTracker) (*ledger.State, validation.Head, error) {
	before, head, err := p.VerifyPrevious(g, tracker)
	if err != nil {
		return nil, head, err
	}
	chain, err := replay.NewAfter(before, head)
	if err != nil {
		return nil, head, err
	}
	b := &replay.Block{Block: p.block}
	if err := chain.Check(b); err != nil {
		return nil, head, err
	}
	if err := chain.Add(b); err != nil {
		return nil, head, err
	}
	return chain.State(), validation.NewHead(&p.block.Header), nil
}
