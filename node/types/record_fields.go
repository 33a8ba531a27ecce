package types

// field is a field of a record, with a name in JSON.
type field int

// The fields from fieldSender to fieldCertificate exist in some record types only: see bodyFields. The
// last three are added by RecordView and ignored in input.
const (
	fieldType field = iota
	fieldSender
	fieldReceiver
	fieldAmount
	fieldAuthor
	fieldBPM
	fieldValidator
	fieldVRFKey
	fieldName
	fieldStake
	fieldSession
	fieldBalance
	fieldDoubleSign
	fieldHeight
	fieldData
	fieldCommissionPercent
	fieldMaintenance
	fieldAll
	fieldExcused
	fieldCertificate
	fieldNonce
	fieldSignature
	fieldT
	fieldPrevHash
	fieldID
	fieldTime
	fieldCount
)

var fieldNames = [fieldCount]string{
	"type", "sender", "receiver", "amount", "author", "bpm", "validator", "vrfKey", "name", "stake",
	"session", "balance", "doubleSign", "height", "data", "commissionPercent", "maintenance", "all", "excused",
	"certificate", "nonce", "signature", "t", "prev_hash", "id", "time",
}

// bodyFields lists the fields that only some types have, in the order of the binary encoding and of
// the JSON. Its length allows any type as index.
var bodyFields = [1 << 8][]field{
	Transfer:    {fieldSender, fieldReceiver, fieldAmount},
	Reading:     {fieldAuthor, fieldBPM},
	StakeChange: {fieldValidator, fieldVRFKey, fieldName, fieldStake},
	Entry:       {fieldSession, fieldValidator, fieldBalance, fieldBPM},
	Leave:       {fieldSession},

	transferWithData:     {fieldSender, fieldReceiver, fieldAmount, fieldData},
	stakeChangeWithTerms: {fieldValidator, fieldVRFKey, fieldName, fieldStake, fieldCommissionPercent, fieldMaintenance},

	Delegate:     {fieldSender, fieldValidator, fieldAmount},
	Undelegate:   {fieldSender, fieldValidator, fieldAmount, fieldAll},
	Unjail:       {fieldValidator},
	Equivocation: {fieldDoubleSign},
	Signers:      {fieldHeight, fieldCertificate},

	signersWithExcuses: {fieldHeight, fieldCertificate, fieldExcused},
}

// pointerTo returns a pointer to the value of a field of bodyFields.
func (r *Record) pointerTo(f field) any {
	switch f {
	case fieldSender, fieldAuthor:
		return &r.Sender
	case fieldReceiver:
		return &r.Receiver
	case fieldAmount, fieldBalance:
		return &r.Amount
	case fieldBPM:
		return &r.BPM
	case fieldValidator:
		return &r.Validator
	case fieldVRFKey:
		return &r.VRFKey
	case fieldName:
		return &r.Name
	case fieldStake:
		return &r.Stake
	case fieldDoubleSign:
		return &r.DoubleSign
	case fieldHeight:
		return &r.Height
	case fieldData:
		return &r.Data
	case fieldCommissionPercent:
		return &r.CommissionPercent
	case fieldMaintenance:
		return &r.Maintenance
	case fieldAll:
		return &r.All
	case fieldCertificate:
		return &r.Certificate
	case fieldExcused:
		return &r.Excused
	}
	return &r.Session
}

// optional reports whether the field may be missing or null in JSON.
func (f field) optional() bool { return f >= fieldData && f <= fieldCertificate }

// minimum returns the smallest value of an integer field.
func (r *Record) minimum(f field) uint64 {
	needsAmount := len(r.Data) == 0 && (r.Type != Undelegate || !r.All)
	if f == fieldAmount && needsAmount || f == fieldBalance {
		return 1
	}
	return 0
}
