package message

import (
	"fmt"

	"github.com/posnet/posnet/node/types"
)

// Item is a record of a block or of the pool: the fields of the record, t, prev_hash, and the id if it
// was requested.
type Item = types.RecordView

// Block is a committed block. The first eight fields exist since the first version of the API.
type Block struct {
	Index     uint64          `json:"index"` // height; the first block after genesis has 1
	Timestamp Timestamp       `json:"timestamp"`
	PrevHash  types.Hash      `json:"prevHash"`
	Hash      types.Hash      `json:"hash"`
	Validator types.PublicKey `json:"validator"` // the winner: the key of a validator or the session of a guest
	Round     uint32          `json:"round"`
	BPM       uint64          `json:"bpm"`            // the winner's reading, or 0
	Items     []Item          `json:"items,omitzero"` // nil if the client requested none

	Name     string          `json:"name"`            // of the winner; for a guest, of its host
	Guest    bool            `json:"guest,omitempty"` // the winner is a guest
	Proposer types.PublicKey `json:"proposer"`        // the winner, or its host

	// Records is the number of records without the signers record. It is present if the items are omitted
	// or paged.
	Records *uint32 `json:"records,omitempty"`
	Offset  int     `json:"offset,omitempty"` // number of items before this page
	More    int     `json:"more,omitempty"`   // number of items after this page

	// The following fields are present if the client requested "certified".
	Header      *Header            `json:"header,omitempty"`
	Certificate *types.Certificate `json:"certificate,omitempty"`
}

// Count returns the number of records without the signers record, even if the items are omitted.
func (b *Block) Count() int {
	if b.Records != nil {
		return int(*b.Records)
	}
	if len(b.Items) > 0 && b.Items[0].Record != nil && b.Items[0].Type == types.Signers {
		return len(b.Items) - 1
	}
	return len(b.Items)
}

// BlockOptions selects optional parts of a Block.
type BlockOptions struct {
	IDs       bool // the id of each item
	Times     bool // the t of each item as a string
	NoItems   bool // the number of items instead of the items
	Certified bool // the header and the certificate
}

// NewBlock returns the JSON form of a block. name is the name of the proposer, or empty if it is
// unknown.
func NewBlock(b *types.Block, certificate *types.Certificate, name string, o BlockOptions) Block {
	out := Block{
		Index: b.Header.Height, Timestamp: Timestamp(b.Header.Time), PrevHash: b.Header.Prev, Hash: b.Header.Hash(),
		Validator: b.Header.Winner, Round: b.Header.Round, BPM: b.BPM(),
		Name: name, Guest: b.Header.Winner != b.Header.Proposer, Proposer: b.Header.Proposer,
	}
	if o.NoItems {
		out.Records = new(b.VisibleRecords())
	} else {
		out.Items = newItems(b.Records, o)
	}
	if o.Certified {
		header := NewHeader(&b.Header)
		out.Header, out.Certificate = &header, certificate
	}
	return out
}

func newItems(records []*types.Record, o BlockOptions) []Item {
	items := make([]Item, len(records))
	var prev types.Hash
	for i, r := range records {
		items[i] = Item{Record: r, PrevRecordID: prev, WithID: o.IDs, WithTime: o.Times}
		prev = r.ID()
	}
	return items
}

// Header contains all fields that the hash of a block covers.
type Header struct {
	Network        types.Hash      `json:"network"`
	Height         uint64          `json:"height"`
	Round          uint32          `json:"round"`
	Time           Timestamp       `json:"time"`
	Prev           types.Hash      `json:"prev"`
	RecordsRoot    types.Hash      `json:"recordsRoot"` // Merkle root of the record ids (RFC 6962)
	Records        uint32          `json:"records"`
	State          types.Hash      `json:"state"`          // digest of the state after the parent
	Validators     types.Hash      `json:"validators"`     // hash of the validator set of this height
	NextValidators types.Hash      `json:"nextValidators"` // hash of the validator set of the next height
	Proof          Hex             `json:"proof"`          // the VRF proof, 80 bytes
	Winner         types.PublicKey `json:"winner"`
	Proposer       types.PublicKey `json:"proposer"`
}

// NewHeader returns the JSON form of a header.
func NewHeader(h *types.Header) Header {
	return Header{
		Network: h.Network, Height: h.Height, Round: h.Round, Time: Timestamp(h.Time), Prev: h.Prev,
		RecordsRoot: h.RecordsRoot, Records: h.Records, State: h.State, Validators: h.Validators, NextValidators: h.NextValidators,
		Proof: Hex(h.Proof[:]), Winner: h.Winner, Proposer: h.Proposer,
	}
}

// ToHeader converts the JSON form back. The hash of the result must be the hash of the block.
func (h Header) ToHeader() (*types.Header, error) {
	out := &types.Header{
		Network: h.Network, Height: h.Height, Round: h.Round, Time: types.Time(h.Time), Prev: h.Prev,
		RecordsRoot: h.RecordsRoot, Records: h.Records, State: h.State, Validators: h.Validators, NextValidators: h.NextValidators,
		Winner: h.Winner, Proposer: h.Proposer,
	}
	if len(h.Proof) != len(out.Proof) {
		return nil, fmt.Errorf("the header of height %d has a proof of %d bytes: it must have %d", h.Height, len(h.Proof), len(out.Proof))
	}
	copy(out.Proof[:], h.Proof)
	return out, nil
}
