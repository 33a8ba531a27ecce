package lifecycle

import (
	"encoding/json"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

// ChainRecord is what the operator knows of the blocks of a chain. A time is left out until its event has happened.
//
// A stored record overrides v1alpha1.AnnotationStarted, which also marks each restored or retained Secret without blocks.
type ChainRecord struct {
	// StartedBy is a time at which the chain had a block. It is usually that of a block, so no other clock is involved.
	StartedBy time.Time `json:"startedBy,omitzero"`
	// LostAt is when the operator has noticed that these blocks are gone. It identifies the loss, and has whole seconds.
	LostAt time.Time `json:"lostAt,omitzero"`
	// Acknowledged is LostAt of the last loss that a user has accepted. The other fields are about the blocks since then.
	Acknowledged time.Time `json:"acknowledged,omitzero"`
}

// HasStarted reports whether the chain is known to have had a block.
func (r ChainRecord) HasStarted() bool { return !r.StartedBy.IsZero() }

// IsLost reports whether a loss awaits its acknowledgement.
func (r ChainRecord) IsLost() bool { return !r.LostAt.IsZero() }

func (r ChainRecord) hasAcknowledgement() bool { return !r.Acknowledged.IsZero() }

// String returns the value of v1alpha1.AnnotationChainRecord.
func (r ChainRecord) String() string {
	text, err := json.Marshal(r)
	if err != nil {
		panic("encode chain record: " + err.Error()) // the times of blocks and objects have years of four digits
	}

	return string(text)
}

// readChainRecord treats an unreadable record as a missing one, so that it is replaced.
func readChainRecord(authority *corev1.Secret) (r ChainRecord, exists bool) {
	if err := json.Unmarshal([]byte(authority.Annotations[v1alpha1.AnnotationChainRecord]), &r); err != nil {
		return ChainRecord{}, false
	}

	return r, true
}
