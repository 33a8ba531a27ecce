package types

import (
	"errors"
	"fmt"
)

// RecordType is the type of a record. Its number is part of the encoding.
type RecordType uint8

// The record types.
const (
	Transfer    RecordType = iota + 1 // moves tokens; a transfer from Genesis mints them
	Reading                           // publishes the author's heart rate
	StakeChange                       // the authority adds, changes or removes a validator
	Entry                             // a guest joins the draw or updates its reading
	Leave                             // a guest leaves the draw
)

// The record types of networks with staking.
const (
	Delegate     RecordType = iota + 8 // bonds tokens to a validator
	Undelegate                         // starts to unbond them
	Unjail                             // a jailed validator returns
	Equivocation                       // evidence that a validator signed twice
	Signers                            // the precommits for the parent of the block
)

var recordNames = [...]string{
	Transfer: "transfer", Reading: "reading", StakeChange: "stake", Entry: "entry", Leave: "leave",
	Delegate: "delegate", Undelegate: "undelegate", Unjail: "unjail", Equivocation: "evidence", Signers: "signers",
}

// String returns the name used in JSON.
func (t RecordType) String() string {
	if int(t) >= len(recordNames) || recordNames[t] == "" {
		return fmt.Sprintf("type %d", uint8(t))
	}
	return recordNames[t]
}

// MaxNameBytes is the maximum length of a validator name: that of a DNS label.
const MaxNameBytes = 63

// MaxRecordBytes limits the size of an encoded record of a client, not counting its data. The largest
// one, a stake change with a long name and a commission, has 229 bytes.
const MaxRecordBytes = 256

// MaxDataBytes limits the data of a transfer on every network. Records have no fee, and each node stores
// them. The genesis has the limit of its network.
const MaxDataBytes = 4096

// MaxSystemRecordBytes limits the size of an encoded system record, and no other record is larger. The
// signers of MaxValidators validators take 9,669 bytes.
const MaxSystemRecordBytes = 10 << 10

// typicalRecordBytes is the initial capacity for encoding a record. A signed transfer has
// 155 bytes. The encoding stays in the pool, so spare capacity would waste memory.
const typicalRecordBytes = 160

// Record is one entry of a block, not verified yet. Type determines which fields are used:
//
//	transfer  Sender, Receiver, Amount; Nonce and Signature if Sender is keyed
//	reading   Sender (the author), BPM; Nonce and Signature if Sender is keyed
//	stake     Validator, VRFKey, Name, Stake (0 removes), Nonce; signed by the authority
//	entry     Session, Validator (the host), Amount (the balance), BPM, Nonce; signed by Session
//	leave     Session, Nonce; signed by Session
//
// Protocol version 2 adds Data to transfers, CommissionPercent and Maintenance to stake changes, and:
//
//	delegate    Sender, Validator, Amount, Nonce; signed by Sender
//	undelegate  Sender, Validator, Amount or All, Nonce; signed by Sender
//	unjail      Validator, Nonce; signed by Validator
//	evidence    DoubleSign; a system record
//	signers     Height, Certificate; a system record
//
// Protocol version 3 adds Excused to signers.
//
// A record is immutable after Finalize, DecodeRecord or UnmarshalJSON.
type Record struct {
	Type      RecordType
	Time      Time      // on open records set by the first node that receives them
	Sender    Account   // transfer: the payer; reading: the author
	Receiver  Account   // transfer: the payee
	Amount    uint64    // 1 to MaxAmount tokens; 0 is allowed with Data, and required with All
	BPM       uint64    // 0 to MaxAmount beats per minute
	Validator PublicKey // stake: the validator; entry: the validator that hosts the guest
	VRFKey    PublicKey // stake: the validator's VRF key
	Name      string    // stake: the validator's name, 1 to MaxNameBytes bytes
	Stake     uint64    // stake: 0 (removes) to MaxAmount tokens
	Session   PublicKey // entry, leave: the guest's session key
	Nonce     uint64    // consecutive number per signer, from 0; 0 on open records
	Signature Signature // zero on open records

	Data              []byte       // transfer of a keyed sender: at most MaxDataBytes, which the ledger ignores
	CommissionPercent uint64       // stake: the validator's part of its rewards, 0 to 100
	Maintenance       bool         // stake: the validator's absences do not count
	All               bool         // undelegate: the whole delegation
	DoubleSign        *DoubleSign  // evidence
	Height            uint64       // signers: of the parent
	Certificate       *Certificate // signers: of the parent; nil if the block does not count for uptime
	Excused           []PublicKey  // signers: validators of the parent that are not absent, though not in Certificate

	raw []byte // the canonical encoding
	id  Hash
}

// Signer returns the key that must have signed the record, given the authority's key of the
// network. ok is false for open records and system records, which are not signed.
func (r *Record) Signer(authority PublicKey) (key PublicKey, ok bool) {
	switch r.Type {
	case StakeChange:
		return authority, true
	case Entry, Leave:
		return r.Session, true
	case Unjail:
		return r.Validator, true
	case Equivocation, Signers:
		return PublicKey{}, false
	}
	return r.Sender.Key()
}

// IsSystem reports whether only the proposer of a block can add the record. Such a record never enters a pool.
// It has no time, nonce or signature, and the signatures in it are verified when its block is executed.
func (r *Record) IsSystem() bool { return r.Type == Equivocation || r.Type == Signers }

// IsMint reports whether the record mints tokens.
func (r *Record) IsMint() bool { return r.Type == Transfer && r.Sender == Genesis }

// ID returns the SHA-256 of the canonical encoding, including the signature.
func (r *Record) ID() Hash { return r.id }

// Raw returns the canonical encoding, which must not be modified.
func (r *Record) Raw() []byte { return r.raw }

// Finalize computes the encoding and the id and returns r. Call it once, after setting all
// fields.
func (r *Record) Finalize() *Record {
	e := NewEncoder("", typicalRecordBytes+len(r.Data))
	r.encodeBody(e)
	if r.signed() {
		e.Fixed(r.Signature[:])
	}
	r.raw = e.Data()
	r.id = SumHash(r.raw)
	return r
}

// Sign signs the record for a network, finalizes it and returns it.
func (r *Record) Sign(network Hash, key PrivateKey) *Record {
	r.Signature = key.Sign(r.SignBytes(network))
	return r.Finalize()
}

const recordDomain = "posnet/record/v1"

// SignBytes returns the bytes to sign: domain, network, and the canonical encoding without
// the signature.
func (r *Record) SignBytes(network Hash) []byte {
	e := NewEncoder(recordDomain, len(network)+typicalRecordBytes+len(r.Data))
	e.Fixed(network[:])
	r.encodeBody(e)
	return e.Data()
}

func (r *Record) signed() bool {
	if r.Type == Transfer || r.Type == Reading {
		return r.Sender.Kind == Keyed
	}
	return !r.IsSystem()
}

// FieldError describes an invalid field of a record.
type FieldError struct {
	Field     string // name in JSON
	Reason    string // follows the field name, as in "is 500: the sender has 20"
	Forbidden bool   // the rules of the network never allow the record (status 403 in the API)
}

func (e *FieldError) Error() string { return e.Field + " " + e.Reason }

// RecordError is the error of one record of a request.
type RecordError struct {
	Index int // of the record, from 0
	Err   error
}

// Error implements error, in the terms of the request: "pool[2].amount is -5: it must be …".
func (e *RecordError) Error() string {
	var f *FieldError
	if errors.As(e.Err, &f) {
		return fmt.Sprintf("pool[%d].%v", e.Index, f)
	}
	return fmt.Sprintf("pool[%d]: %v", e.Index, e.Err)
}

// Unwrap returns the error of the record.
func (e *RecordError) Unwrap() error { return e.Err }

func fieldError(field, format string, args ...any) error {
	return &FieldError{Field: field, Reason: fmt.Sprintf(format, args...)}
}

// CheckName checks that a validator name is a DNS label of at most MaxNameBytes. The error
// is a *FieldError.
func CheckName(name string) error {
	valid := name != "" && len(name) <= MaxNameBytes
	for _, c := range []byte(name) {
		valid = valid && (c == '-' || c >= '0' && c <= '9' || c >= 'a' && c <= 'z')
	}
	if !valid {
		return fieldError("name", "is %q: it must have 1 to %d lower-case letters, digits or hyphens", truncate(name), MaxNameBytes)
	}
	return nil
}
