package message

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/node/types"
)

const (
	// MaxFaultDuration limits the duration of faults: a node soon recovers if the sender of the
	// order is gone. Orders are renewed while faults are to last.
	MaxFaultDuration = 30 * time.Second
	// MaxFaultDelay limits the delay of messages, which wait in a queue of limited size.
	MaxFaultDelay = 10 * time.Second
	// ChallengeLifetime is how long a challenge can be used.
	ChallengeLifetime = 30 * time.Second
	// MaxTestNameBytes is the size of the longest name of a Kubernetes object.
	MaxTestNameBytes = 253
	// MaxFaultNotices and MaxFaultNoticeBytes limit what an order adds to each status of a node.
	MaxFaultNotices     = 10
	MaxFaultNoticeBytes = 200
	// MaxFaultRulesBytes limits the JSON of FaultRules, and suffices for about 1,000 of the longest names. A status
	// omits larger rules.
	MaxFaultRulesBytes = 64 << 10
)

// Faults are what a node does to its own messages to and from other validators, for a test. The zero
// value is no faults. Clients are not affected.
type Faults struct {
	Test       string                   `json:"test,omitempty"`       // name of the test, shown to users
	Disconnect []string                 `json:"disconnect,omitempty"` // names of validators with which the node exchanges no messages
	Delay      map[string]time.Duration `json:"delay,omitempty"`      // by name of the receiver, at most MaxFaultDelay; in JSON in nanoseconds
	Duration   time.Duration            `json:"duration,omitempty"`   // after which the node ends the faults, at most MaxFaultDuration; in JSON in nanoseconds

	Equivocate bool `json:"equivocate,omitempty"` // sign conflicting proposals and votes for different peers
	Withhold   bool `json:"withhold,omitempty"`   // send no proposals or votes; excludes the other misbehavior
	Censor     bool `json:"censor,omitempty"`     // propose blocks without the records of the pool

	Cut []string `json:"cut,omitempty"` // names of validators to which the node sends nothing; not also in Disconnect or Delay

	// Notices are the faults of the whole network. The node only reports them, so that each node can show all.
	Notices []FaultNotice `json:"notices,omitempty"`

	Forge bool `json:"forge,omitempty"` // propose invalid blocks
}

// FaultNotice announces a fault that a user has ordered.
type FaultNotice struct {
	Fault string    `json:"fault"` // the arguments of posnet fault, such as "delay 200ms dave"
	Until Timestamp `json:"until"`
}

// ActiveFault is a FaultNotice as a node reports it.
type ActiveFault struct {
	Fault       string `json:"fault"`
	SecondsLeft int    `json:"secondsLeft"`
}

// Misbehaves reports whether the faults make a validator equivocate, withhold, censor or forge.
func (f Faults) Misbehaves() bool { return f.Equivocate || f.Withhold || f.Censor || f.Forge }

// IsEmpty reports whether there is no fault. An order with empty faults ends all.
func (f Faults) IsEmpty() bool {
	return len(f.Disconnect)+len(f.Cut)+len(f.Delay)+len(f.Notices) == 0 && !f.Misbehaves()
}

// FaultOrder is the request of op faults. The network's authority signs it for one node.
type FaultOrder struct {
	Faults
	Challenge
	Signature types.Signature `json:"signature"`
}

// Challenge is the response of op challenge. The next order to the node must contain it.
type Challenge struct {
	Network   types.Hash `json:"network"`   // the network's id
	Challenge types.Hash `json:"challenge"` // valid once, and for ChallengeLifetime
}

// NewFaultOrder signs an order for the node that issued the challenge.
func NewFaultOrder(f Faults, c Challenge, authority types.PrivateKey) FaultOrder {
	o := FaultOrder{Faults: f, Challenge: c}
	o.Signature = authority.Sign(o.SignBytes())
	return o
}

// IsSignedBy reports whether the order has a valid signature of a key.
func (o *FaultOrder) IsSignedBy(authority types.PublicKey) bool {
	return types.VerifySignature(authority, o.SignBytes(), o.Signature)
}

const (
	faultsDomain = "posnet/faults/v1"
	// misbehaviorDomain is that of orders to misbehave. A node that cannot misbehave rejects their signature.
	misbehaviorDomain = "posnet/faults/v2"
	// cutDomain is that of orders to cut links. A node that cannot cut them rejects their signature.
	cutDomain = "posnet/faults/v3"
	// noticeDomain is that of orders with notices.
	noticeDomain = "posnet/faults/v4"
)

// SignBytes returns what the authority signs, as node/faults/README.md specifies.
func (o *FaultOrder) SignBytes() []byte {
	domain := faultsDomain
	switch {
	case len(o.Notices) > 0:
		domain = noticeDomain
	case len(o.Cut) > 0:
		domain = cutDomain
	case o.Misbehaves():
		domain = misbehaviorDomain
	}

	e := types.NewEncoder(domain, 256)
	encodeNames := func(names []string) {
		e.Uint32(uint32(len(names)))
		for _, name := range names {
			e.Bytes([]byte(name))
		}
	}

	e.Fixed(o.Network[:])
	e.Fixed(o.Challenge.Challenge[:])
	e.Uint64(uint64(o.Duration))
	e.Bytes([]byte(o.Test))
	encodeNames(o.Disconnect)
	e.Uint32(uint32(len(o.Delay)))
	for _, name := range slices.Sorted(maps.Keys(o.Delay)) {
		e.Bytes([]byte(name))
		e.Uint64(uint64(o.Delay[name]))
	}

	if domain != faultsDomain {
		var flags uint32
		for bit, set := range []bool{o.Equivocate, o.Withhold, o.Censor, o.Forge} {
			if set {
				flags |= 1 << bit
			}
		}
		e.Uint32(flags)
	}
	if domain == cutDomain || domain == noticeDomain {
		encodeNames(o.Cut)
	}
	if domain == noticeDomain {
		e.Uint32(uint32(len(o.Notices)))
		for _, n := range o.Notices {
			e.Bytes([]byte(n.Fault))
			e.Uint64(uint64(n.Until))
		}
	}
	return e.Data()
}

// FaultStatus is the response of op faults, and part of that of op status while there are faults.
type FaultStatus struct {
	Test        string      `json:"test"`
	SecondsLeft int         `json:"secondsLeft"` // until the node ends the faults
	Links       []LinkFault `json:"links"`       // sorted by validator
	Misbehavior

	Active []ActiveFault `json:"active,omitempty"` // of the whole network, from posnet fault
	// Rules are the combined effect of the active faults, whose texts can be truncated. They are absent if the node
	// does not know them, or if they exceed MaxFaultRulesBytes.
	Rules *FaultRules `json:"rules,omitempty"`
}

// FaultRules list the links and the votes that faults take from the whole network.
type FaultRules struct {
	Disconnect []FaultRoute `json:"disconnect,omitempty"` // closed links, listed once for each direction
	Cut        []FaultRoute `json:"cut,omitempty"`        // messages that are dropped on open links
	Withhold   []string     `json:"withhold,omitempty"`   // names of validators that send no proposals or votes
	Stop       []string     `json:"stop,omitempty"`       // names of nodes that do not run
}

// FaultRoute selects messages by sender and receiver. An empty side stands for all nodes that are not on the other side.
type FaultRoute struct {
	From []string `json:"from,omitempty"` // names of senders
	To   []string `json:"to,omitempty"`   // names of receivers
}

// Misbehavior is what a validator has done on an order. A field is nil unless it is ordered.
type Misbehavior struct {
	Equivocate *FaultEffect `json:"equivocate,omitempty"` // counts messages that were sent with a conflicting one
	Withhold   *FaultEffect `json:"withhold,omitempty"`   // counts messages that were not sent
	Censor     *FaultEffect `json:"censor,omitempty"`     // counts blocks that left out records
	Forge      *FaultEffect `json:"forge,omitempty"`      // counts invalid blocks
}

// FaultEffect counts the validator's own messages that a misbehavior has affected since it started.
// It continues when the same test renews the order.
type FaultEffect struct {
	Proposals   uint64 `json:"proposals"`
	Votes       uint64 `json:"votes"`
	FirstHeight uint64 `json:"firstHeight"` // of the first affected message; 0: no effect yet
	LastHeight  uint64 `json:"lastHeight"`
}

// String returns the faults as one phrase, such as "disconnected from dave by test one-away, 18 s left".
// It is empty for nil.
func (s *FaultStatus) String() string {
	if s == nil {
		return ""
	}
	if len(s.Active) > 0 {
		return describeActive(s.Active)
	}

	var away, cut, slow []string
	for _, l := range s.Links {
		switch {
		case l.Disconnected:
			away = append(away, l.Validator)
		case l.Cut:
			cut = append(cut, l.Validator)
		default:
			slow = append(slow, l.Validator)
		}
	}

	var parts []string
	if s.Equivocate != nil {
		parts = append(parts, "made to equivocate")
	}
	if s.Withhold != nil {
		parts = append(parts, "made to withhold")
	}
	if s.Censor != nil {
		parts = append(parts, "made to censor")
	}
	if s.Forge != nil {
		parts = append(parts, "made to forge")
	}
	if len(away) > 0 {
		parts = append(parts, "disconnected from "+strings.Join(away, ", "))
	}
	if len(cut) > 0 {
		parts = append(parts, "messages to "+strings.Join(cut, ", ")+" dropped")
	}
	if len(slow) > 0 {
		parts = append(parts, "slow connection to "+strings.Join(slow, ", "))
	}
	return fmt.Sprintf("%s by test %s, %d s left", strings.Join(parts, " and "), s.Test, s.SecondsLeft)
}

func describeActive(faults []ActiveFault) string {
	var parts []string
	for _, f := range faults {
		parts = append(parts, fmt.Sprintf("%s (%v left)", f.Fault, time.Duration(f.SecondsLeft)*time.Second))
	}
	return "fault: " + strings.Join(parts, ", ")
}

// LinkFault is the fault of the connection to one validator. Its counters include all messages that
// crossed the connection since the fault took effect, even those that the node then dropped. Some may
// arrive until the other end has its order. The connection is silent once the counters of both ends
// stay the same. On a cut link only Sent stays the same.
type LinkFault struct {
	Validator    string        `json:"validator"`
	Disconnected bool          `json:"disconnected,omitempty"`
	Delay        time.Duration `json:"delay,omitempty"` // of sent messages; in JSON in nanoseconds
	Sent         uint64        `json:"sent"`
	Received     uint64        `json:"received"`
	Cut          bool          `json:"cut,omitempty"` // the node sends nothing, and receives as usual
}
