package nettest

import (
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func TestEventsOfABlockAreDescribedWithNames(t *testing.T) {
	key, _ := topology.DevKeyByName("dev0")
	dev0, stranger := types.KeyedAccount(key.Public()), types.KeyedAccount(types.PublicKey{1})

	for want, e := range map[string]message.ChainEvent{
		"a slash for downtime burned 5 tokens of dave":       {Kind: message.EventSlash, Reason: message.ReasonDowntime},
		"a slash for double signing burned 5 tokens of dave": {Kind: message.EventSlash, Reason: message.ReasonDoubleSign},
		"jailed for downtime: dave":                          {Kind: message.EventJail},
		"banned for double signing: dave":                    {Kind: message.EventBan},
		"dave returned from jail":                            {Kind: message.EventReturn},
		"dave joined":                                        {Kind: message.EventJoin},
		"dave was removed":                                   {Kind: message.EventRemoval},
		"dave got another commission":                        {Kind: message.EventCommission},
		"dave unknown":                                       {Kind: "unknown"},

		"dev0 deposited 5 tokens with dave":                      {Kind: message.EventDeposit, Account: dev0},
		"dev0 withdrew 5 tokens from dave":                       {Kind: message.EventExit, Account: dev0},
		"dev0 got 5 tokens back from dave":                       {Kind: message.EventRefund, Account: dev0},
		stranger.String()[:12] + "… got 5 tokens back from dave": {Kind: message.EventPayout, Account: stranger},
	} {
		f := viewOf(`{}, {name: later, delegate: [{account: dev0, validator: dave, amount: 5}]}`)
		e.Name, e.Amount = "dave", 5
		derived := []message.ChainEvent{{Kind: message.EventBond}, {Kind: message.EventWeights}, {Kind: message.EventMaintenance}}

		log := eventLog{view: f.view}
		log.addBlock(&Block{Events: append(derived, e)})

		if got := describeEvents(f.status.Events); got != want+" at height 20" {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestEventsBeyondTheLimitDropPenaltiesLast(t *testing.T) {
	for _, penalty := range []message.EventKind{message.EventSlash, message.EventJail, message.EventReturn, message.EventBan} {
		f := viewOf("").event(penalty, "first", "").event(v1alpha1.TestEventStopped, "second", "")
		for range MaxEvents - 1 {
			f.event(penalty, "later", "")
		}
		if events := f.status.Events; len(events) != MaxEvents || events[0].Node != "first" || events[1].Node != "later" {
			t.Errorf("%d events begin with %+v", len(events), events[:2])
		}

		if events := f.event(penalty, "last", "").status.Events; len(events) != MaxEvents || events[0].Node != "later" {
			t.Errorf("%d penalties begin with %+v", len(events), events[0])
		}
	}
}
