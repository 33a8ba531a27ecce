package types

import (
	"bytes"
	"fmt"
)

// Limits of every valid block, independent of the builder settings. They bound the memory
// that a proposal can occupy at a peer.
const (
	MaxBlockRecords = 50_000
	MaxBlockBytes   = 8 << 20 // encoded records
)

// VRFProof is an RFC 9381 proof, cipher suite 4 (ECVRF-EDWARDS25519-SHA512-ELL2).
type VRFProof [80]byte

// Header is the part of a block that its hash covers.
type Header struct {
	Network        Hash      // network id: the hash of the genesis
	Height         uint64    // 1 for the first block after genesis
	Round          uint32    // round in which the block was created
	Time           Time      // not before the parent's
	Prev           Hash      // the parent's hash; the network id at height 1
	RecordsRoot    Hash      // MerkleRoot of the record ids
	Records        uint32    // number of records
	State          Hash      // state hash after the parent
	Validators     Hash      // hash of the validator set of this height
	NextValidators Hash      // hash of the validator set of the next height
	Proof          VRFProof  // the proposer's proof over seed and height
	Winner         PublicKey // drawn participant: a validator's key or a guest's session key
	Proposer       PublicKey // validator that created the block: the winner or its host
}

const headerDomain = "posnet/header/v1"

// headerBytes is the size of an encoded header without its domain.
const headerBytes = 32 + 8 + 4 + 8 + 32 + 32 + 4 + 32 + 32 + 32 + 80 + 32 + 32

func (h *Header) encode(e *Encoder) {
	e.Fixed(h.Network[:])
	e.Uint64(h.Height)
	e.Uint32(h.Round)
	e.Uint64(uint64(h.Time))
	e.Fixed(h.Prev[:])
	e.Fixed(h.RecordsRoot[:])
	e.Uint32(h.Records)
	e.Fixed(h.State[:])
	e.Fixed(h.Validators[:])
	e.Fixed(h.NextValidators[:])
	e.Fixed(h.Proof[:])
	e.Fixed(h.Winner[:])
	e.Fixed(h.Proposer[:])
}

func (h *Header) decode(d *Decoder) {
	d.Fixed(h.Network[:])
	h.Height = d.Uint64()
	h.Round = d.Uint32()
	h.Time = Time(d.Uint64())
	d.Fixed(h.Prev[:])
	d.Fixed(h.RecordsRoot[:])
	h.Records = d.Uint32()
	d.Fixed(h.State[:])
	d.Fixed(h.Validators[:])
	d.Fixed(h.NextValidators[:])
	d.Fixed(h.Proof[:])
	d.Fixed(h.Winner[:])
	d.Fixed(h.Proposer[:])
}

// Encode returns the canonical encoding with its domain. This is the hashed form.
func (h *Header) Encode() []byte {
	e := NewEncoder(headerDomain, headerBytes)
	h.encode(e)
	return e.Data()
}

// DecodeHeader decodes the output of Encode.
func DecodeHeader(raw []byte) (*Header, error) {
	if !bytes.HasPrefix(raw, []byte(headerDomain)) {
		return nil, fmt.Errorf("the header must start with %q", headerDomain)
	}
	d := NewDecoder(raw[len(headerDomain):])
	h := &Header{}
	h.decode(d)
	return h, d.Finish()
}

// Hash returns the block hash: the SHA-256 of Encode.
func (h *Header) Hash() Hash { return SumHash(h.Encode()) }

// Block is a header with its records.
type Block struct {
	Header  Header
	Records []*Record // finalized
}

// IDs returns the record ids in order.
func (b *Block) IDs() []Hash {
	ids := make([]Hash, len(b.Records))
	for i, r := range b.Records {
		ids[i] = r.ID()
	}
	return ids
}

// CheckBody checks that the records match the header.
func (b *Block) CheckBody() error { return b.Header.checkRecords(len(b.Records), MerkleRoot(b.IDs())) }

func (h *Header) checkRecords(count int, root Hash) error {
	if count != int(h.Records) || root != h.RecordsRoot {
		return fmt.Errorf("the records of the block at height %d do not match its header", h.Height)
	}
	return nil
}

// VisibleRecords returns the number of records that people see in a block. It leaves out the signers record, with
// which every block of a network with staking begins.
func (b *Block) VisibleRecords() uint32 {
	if len(b.Records) > 0 && b.Records[0].Type == Signers {
		return b.Header.Records - 1
	}

	return b.Header.Records
}

// BPM returns the winner's reading in the block, or 0 if there is none.
func (b *Block) BPM() uint64 {
	for _, r := range b.Records {
		if key, ok := r.Sender.Key(); ok && r.Type == Reading && key == b.Header.Winner {
			return r.BPM
		}
	}
	return 0
}

// BlockOutline describes a block without its records.
type BlockOutline struct {
	Header         Header
	VisibleRecords uint32
	BPM            uint64
}

// Outline returns the header, and the results of VisibleRecords and BPM.
func (b *Block) Outline() BlockOutline {
	return BlockOutline{Header: b.Header, VisibleRecords: b.VisibleRecords(), BPM: b.BPM()}
}

// Encode returns the canonical encoding of the whole block.
func (b *Block) Encode() []byte {
	e := NewEncoder("", headerBytes+recordsBytes(b.Records))
	b.Header.encode(e)
	e.records(b.Records)
	return e.Data()
}

// DecodeBlock decodes a block and checks that its records match the header. The block
// shares raw, which must not change afterwards.
func DecodeBlock(raw []byte) (*Block, error) {
	split, err := NewSplitBlock(raw)
	if err != nil {
		return nil, err
	}
	records, err := decodeRecords(split.records)
	if err != nil {
		return nil, err
	}

	b := &Block{Header: split.Header, Records: records}
	return b, b.CheckBody()
}

// EncodeRecords encodes a list of records for a p2p message.
func EncodeRecords(records []*Record) []byte {
	e := NewEncoder("", recordsBytes(records))
	e.records(records)
	return e.Data()
}

// recordsBytes returns the size of an encoded list of records.
func recordsBytes(records []*Record) int {
	size := 4
	for _, r := range records {
		size += 4 + len(r.raw)
	}
	return size
}

func (e *Encoder) records(records []*Record) {
	e.Uint32(uint32(len(records)))
	for _, r := range records {
		e.Bytes(r.raw)
	}
}

// DecodeRecords decodes a list of records. They share raw, which must not change
// afterwards.
func DecodeRecords(raw []byte) ([]*Record, error) {
	d := NewDecoder(raw)
	encoded := splitRecords(d)
	if err := d.Finish(); err != nil {
		return nil, err
	}
	return decodeRecords(encoded)
}

// minRecordBytes is the size of the smallest encoded record with its length prefix: signers
// without a certificate.
const minRecordBytes = 4 + 1 + 8 + 8 + 4

// splitRecords reads a list of records without decoding them.
func splitRecords(d *Decoder) [][]byte {
	encoded := make([][]byte, d.Count(minRecordBytes, MaxBlockRecords))
	for i := range encoded {
		encoded[i] = d.Bytes(MaxSystemRecordBytes)
	}
	return encoded
}

func decodeRecords(encoded [][]byte) ([]*Record, error) {
	records := make([]*Record, len(encoded))
	for i, raw := range encoded {
		r, err := DecodeRecord(raw)
		if err != nil {
			return nil, fmt.Errorf("record %d: %w", i, err)
		}
		records[i] = r
	}
	return records, nil
}
