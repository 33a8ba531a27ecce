// Package blockmeta encodes what a node stores about each height in addition to the block: the
// draw, its winner, and changes of the validator set. The engine writes it, and tools read it from
// data directories.
package blockmeta

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// ErrCorrupt means that stored data cannot be decoded.
var ErrCorrupt = errors.New("the data directory is corrupt: start with an empty one")

// BlockMeta summarizes a block, so that queries for draws and winners need not decode it. It is
// deleted with the block.
type BlockMeta struct {
	Seed         lottery.Seed
	Participants types.Hash // hash of the list of participants, which is stored separately
	Round        uint32     // round of the block
	Winner       types.PublicKey
	Proposer     types.PublicKey
	Hash         types.Hash
	Time         types.Time
	Records      uint32 // without the signers record
	TotalRecords uint64 // records in all blocks up to this one
}

// Key prefixes. The index of accounts uses 'x', the events use 'y', and summaries 'o'.
const (
	KeyBlockMeta          = 'h' // + height: BlockMeta
	KeyValidatorSet       = 'v' // + hash: validator set
	KeyParticipants       = 'p' // + hash: list of participants
	KeyEvidence           = 'e' // + height, round, kind, validator: two conflicting votes
	KeyValidatorSetChange = 'c' // + height: header and certificate, if the next height has another validator set
	KeyValidatorName      = 'n' // + key: name of a validator that joined after genesis
	KeyInstalledHeader    = 'b' // header below the earliest block: of an installed snapshot, or pruned
	KeyPrunedChanges      = 'g' // how far the validator set changes are pruned
	KeyGuestSession       = 's' // + session: private key of a guest hosted by this node
)

// BlockMetaKey returns the key of the BlockMeta of a height.
func BlockMetaKey(height uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte{KeyBlockMeta}, height)
}

// SummaryKey returns the key of the summary of a backfilled block, which has no entry at BlockMetaKey. A summary is a
// BlockMeta without TotalRecords, which only executing the chain yields. It has Seed and Participants once a peer has sent
// the seed. Participants is then the hash of the block's validator set, from which the draw follows.
func SummaryKey(height uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte{store.BackfillMetaPrefix}, height)
}

// BlockMetaDeletions returns the changes that delete the entries of a pruned block.
func BlockMetaDeletions(height uint64) []store.Change {
	return []store.Change{{Key: BlockMetaKey(height)}}
}

// ValidatorSetKey returns the key of a validator set.
func ValidatorSetKey(hash types.Hash) []byte { return append([]byte{KeyValidatorSet}, hash[:]...) }

// ValidatorSetChangeKey returns the key of the validator set change at a height.
func ValidatorSetChangeKey(height uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte{KeyValidatorSetChange}, height)
}

// ValidatorNameKey returns the key of a validator's name.
func ValidatorNameKey(validator types.PublicKey) []byte {
	return append([]byte{KeyValidatorName}, validator[:]...)
}

// GuestSessionKey returns the key of a guest's private key.
func GuestSessionKey(session types.PublicKey) []byte {
	return append([]byte{KeyGuestSession}, session[:]...)
}

// EvidenceKey returns the key of evidence. It is the same for all conflicting votes of a validator
// with the same kind, height and round, because one pair is enough.
func EvidenceKey(e *types.Evidence) []byte {
	first := &e.First
	key := binary.BigEndian.AppendUint64([]byte{KeyEvidence}, first.Height)
	key = binary.BigEndian.AppendUint32(key, first.Round)
	return append(append(key, byte(first.Kind)), first.Validator[:]...)
}

// HasSeed reports false for a summary whose seed is unknown. A real seed is a hash, and so never zero.
func (i *BlockMeta) HasSeed() bool { return i.Seed != lottery.Seed{} }

// Encode returns the stored form.
func (i *BlockMeta) Encode() []byte {
	e := types.NewEncoder("", 32*5+4+8+4+8)
	e.Fixed(i.Seed[:])
	e.Fixed(i.Participants[:])
	e.Uint32(i.Round)
	e.Fixed(i.Winner[:])
	e.Fixed(i.Proposer[:])
	e.Fixed(i.Hash[:])
	e.Uint64(uint64(i.Time))
	e.Uint32(i.Records)
	e.Uint64(i.TotalRecords)
	return e.Data()
}

// DecodeBlockMeta decodes the output of BlockMeta.Encode.
func DecodeBlockMeta(raw []byte) (BlockMeta, error) {
	d := types.NewDecoder(raw)
	var i BlockMeta
	d.Fixed(i.Seed[:])
	d.Fixed(i.Participants[:])
	i.Round = d.Uint32()
	d.Fixed(i.Winner[:])
	d.Fixed(i.Proposer[:])
	d.Fixed(i.Hash[:])
	i.Time = types.Time(d.Uint64())
	i.Records = d.Uint32()
	i.TotalRecords = d.Uint64()
	return i, d.Finish()
}

// ParticipantsKey returns the key of a list of participants.
func ParticipantsKey(hash types.Hash) []byte { return append([]byte{KeyParticipants}, hash[:]...) }

// EncodeParticipants returns the stored form of a list.
func EncodeParticipants(list []lottery.Participant) []byte {
	e := types.NewEncoder("", 4+72*len(list))
	e.Uint32(uint32(len(list)))
	for i := range list {
		e.Fixed(list[i].ID[:])
		e.Uint64(list[i].Weight)
		e.Fixed(list[i].Host[:])
	}
	return e.Data()
}

// ParticipantsHash returns the hash for ParticipantsKey: that of the encoded list.
func ParticipantsHash(list []lottery.Participant) types.Hash {
	return types.SumHash(EncodeParticipants(list))
}

// DecodeParticipants decodes the output of EncodeParticipants.
func DecodeParticipants(raw []byte) ([]lottery.Participant, error) {
	d := types.NewDecoder(raw)
	list := make([]lottery.Participant, d.Count(72, lottery.MaxParticipants))
	for i := range list {
		d.Fixed(list[i].ID[:])
		list[i].Weight = d.Uint64()
		d.Fixed(list[i].Host[:])
		list[i].Guest = list[i].ID != list[i].Host
	}
	return list, d.Finish()
}

// ValidatorSetChange is a height after which the validators change. Together, the changes prove the
// validators of any kept block from the genesis. From protocol version 3 on, nodes prune those that verifiers can skip.
type ValidatorSetChange struct {
	Header      *types.Header
	Certificate *types.Certificate
	Validators  *types.ValidatorSet // of the next height
}

// Limits for decoding a validator set change. The largest one is smaller.
const (
	MaxHeaderBytes      = 1 << 10
	MaxCertificateBytes = 16 << 10
)

// EncodeCertifiedHeader encodes a header and its certificate for storage and state sync.
func EncodeCertifiedHeader(h *types.Header, certificate []byte) []byte {
	header := h.Encode()
	e := types.NewEncoder("", 8+len(header)+len(certificate))
	e.Bytes(header)
	e.Bytes(certificate)
	return e.Data()
}

// DecodeCertifiedHeader decodes the output of EncodeCertifiedHeader. It does not check that the
// certificate belongs to the header.
func DecodeCertifiedHeader(raw []byte) (*types.Header, *types.Certificate, error) {
	d := types.NewDecoder(raw)
	header, certificate := d.Bytes(MaxHeaderBytes), d.Bytes(MaxCertificateBytes)
	if err := d.Finish(); err != nil {
		return nil, nil, err
	}
	h, err := types.DecodeHeader(header)
	if err != nil {
		return nil, nil, err
	}
	c, err := types.DecodeCertificate(certificate)
	return h, c, err
}

// LoadValidatorSetChanges returns up to limit validator set changes from a height on, in order. It
// does not verify the certificates.
func LoadValidatorSetChanges(s store.Store, from uint64, limit int) ([]ValidatorSetChange, error) {
	entries, err := s.MetaRange([]byte{KeyValidatorSetChange}, binary.BigEndian.AppendUint64(nil, from), limit)
	if err != nil {
		return nil, err
	}
	out := make([]ValidatorSetChange, len(entries))
	for i, entry := range entries {
		change := &out[i]
		if change.Header, change.Certificate, err = DecodeCertifiedHeader(entry.Value); err != nil {
			return nil, fmt.Errorf("validator set change at key %x: %w: %w", entry.Key, err, ErrCorrupt)
		}
		if height := change.Header.Height; !bytes.Equal(entry.Key, ValidatorSetChangeKey(height)) {
			return nil, fmt.Errorf("validator set change at key %x is of height %d: %w", entry.Key, height, ErrCorrupt)
		}
		if change.Validators, err = LoadValidatorSet(s, change.Header.NextValidators); err != nil {
			return nil, err
		}
		if change.Validators == nil {
			if _, exists, err := s.Meta(entry.Key); err == nil && !exists { // pruned meanwhile
				return LoadValidatorSetChanges(s, from, limit)
			}
			return nil, fmt.Errorf("validator set %s of the change at height %d is missing: %w", change.Header.NextValidators.Short(), change.Header.Height, ErrCorrupt)
		}
	}
	return out, nil
}

// LoadValidatorSet returns the validator set with a hash, or nil if the store does not have it.
func LoadValidatorSet(s store.Store, hash types.Hash) (*types.ValidatorSet, error) {
	raw, ok, err := s.Meta(ValidatorSetKey(hash))
	if err != nil || !ok {
		return nil, err
	}
	set, err := types.DecodeValidatorSet(raw)
	if err != nil {
		return nil, fmt.Errorf("validator set %s: %w: %w", hash.Short(), err, ErrCorrupt)
	}
	return set, nil
}

// LastValidatorSetChange returns the newest stored change from one height to another, or nil. from must be at least 1.
func LastValidatorSetChange(db store.Store, from, to uint64) (*ValidatorSetChange, error) {
	var last *ValidatorSetChange

	for from <= to {
		middle := from + (to-from)/2
		changes, err := LoadValidatorSetChanges(db, middle, 1)
		if err != nil {
			return nil, err
		}

		if len(changes) == 0 || changes[0].Header.Height > to {
			to = middle - 1
			continue
		}
		last = &changes[0]
		from = last.Header.Height + 1
	}

	return last, nil
}
