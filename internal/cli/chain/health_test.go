package chain

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/verify"
	"github.com/posnet/posnet/node/health/nodestatus"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
)

func TestStatusError(t *testing.T) {
	const (
		healthy = "<nil>"
		overdue = "the chain is halted: block 8 has lacked votes for more than 15s"
		early   = "block 8 has lacked votes for more than 15s: other validators have a longer consensus.minBlockInterval, or do not vote"
	)
	now := time.Unix(1_800_000_000, 0)
	atLimit, beyondLimit := message.Timestamp(types.TimeOf(now.Add(-overdueTime))), message.Timestamp(types.TimeOf(now.Add(-overdueTime-time.Second)))
	ordered := &message.FaultStatus{Test: "t"}
	delayed := &message.FaultStatus{Links: []message.LinkFault{{Delay: 1}}}

	for name, tt := range map[string]struct {
		status message.Status
		want   string
	}{
		"idle":                  {message.Status{Ready: true, Step: "idle"}, healthy},
		"not ready":             {message.Status{NotReadyReason: "syncing"}, "the node is not ready: syncing"},
		"halted":                {message.Status{Ready: true, Halt: &message.Halt{Message: "no quorum"}}, "the chain is halted: no quorum"},
		"cut off":               {message.Status{Halt: &message.Halt{Reason: message.HaltCutOff, Message: "alone"}}, "the node gets no blocks: alone"},
		"prevotes are overdue":  {message.Status{Ready: true, Step: "prevote", Round: 1, HeadTime: beyondLimit}, overdue},
		"it has begun alone":    {message.Status{Ready: true, Step: "prevote", HeadTime: beyondLimit}, early},
		"under a fault":         {message.Status{Ready: true, Step: "prevote", Faults: ordered}, overdue + "; faults of test t"},
		"precommits are, too":   {message.Status{Ready: true, Step: "precommit", HeadTime: beyondLimit}, overdue},
		"after an advance":      {message.Status{Ready: true, Step: "precommit", HeadTime: beyondLimit + 60e9, AdvancedSeconds: 60}, overdue},
		"a block at the limit":  {message.Status{Ready: true, Step: "prevote", HeadTime: atLimit}, healthy},
		"a recent start":        {message.Status{Ready: true, Step: "prevote", StartedAt: atLimit}, healthy},
		"a recent record":       {message.Status{Ready: true, Step: "prevote", PoolOldest: atLimit}, healthy},
		"a recent first round":  {message.Status{Ready: true, Step: "prevote", DecidingSince: atLimit}, healthy},
		"a delay slows it down": {message.Status{Ready: true, Step: "prevote", Faults: delayed}, healthy},
	} {
		tt.status.Height = 7
		if got := fmt.Sprint(statusError(tt.status, now)); got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
		if got := ready(tt.status, now); strings.HasPrefix(got, "yes") != (tt.want == healthy) {
			t.Errorf("%s: the column READY is %q", name, got)
		}
	}
}

func TestStatusErrorHasLackOfSpaceAndHalt(t *testing.T) {
	for _, isFull := range []bool{false, true} {
		s := message.Status{
			RejectsRecords: true, VolumeFull: isFull, Ready: !isFull, Disk: message.Disk{Bounded: true},
			Halt: &message.Halt{Message: "no quorum"},
		}

		if got := fmt.Sprint(statusError(s, time.Now())); !strings.Contains(got, "storage.size") || !strings.Contains(got, s.Halt.Message) {
			t.Errorf("full: %v: got %s", isFull, got)
		}
	}
}

func TestStatusErrorNamesFaults(t *testing.T) {
	for name, tt := range map[string]struct {
		active    []message.ActiveFault
		hasAdvice bool
	}{
		"a fault of a user": {[]message.ActiveFault{{Fault: "stop bob"}}, true},
		"no fault to clear": {nil, false},
	} {
		s := message.Status{Halt: &message.Halt{}, Faults: &message.FaultStatus{Active: tt.active}}

		got := withAdvice(statusError(s, time.Time{}), endpoint.Controls{}, s).Error()
		if !strings.Contains(got, nodestatus.NameFaults(s.Faults)) || strings.Contains(got, "posnet fault clear") != tt.hasAdvice {
			t.Errorf("%s: got %q", name, got)
		}
	}
}

func TestReadyNamesFaults(t *testing.T) {
	delayed := &message.FaultStatus{Links: []message.LinkFault{{Delay: 1}}}

	for want, faults := range map[string]*message.FaultStatus{"yes": nil, "yes, " + delayed.String(): delayed} {
		if got := ready(message.Status{Ready: true, Faults: faults}, time.Time{}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestLottery(t *testing.T) {
	for want, f := range map[string]message.Fairness{
		"no draws yet":  {Fair: true},
		"too few draws": {Fair: true, Draws: nodestatus.MinDraws - 1},
		"fair":          {Fair: true, Draws: nodestatus.MinDraws},
		"UNFAIR":        {Draws: nodestatus.MinDraws},
	} {
		if got := (&report{Fairness: f}).lottery(); !strings.HasPrefix(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestVerifyError(t *testing.T) {
	valid := verify.Chain{From: 5, Blocks: 5, Height: 9}
	withTrusted := verify.Chain{Blocks: 1, Trusted: true}
	invalid := verify.Chain{Source: "bob", Trusted: true, Fault: &validation.ValidationError{}}
	trusted := &verify.TrustedBlock{Height: 1}

	for name, tt := range map[string]struct {
		chains  []verify.Chain
		trusted *verify.TrustedBlock
		want    string
	}{
		"valid":                         {[]verify.Chain{valid}, nil, "<nil>"},
		"one chain is invalid":          {[]verify.Chain{valid, invalid}, nil, "the chain of bob is invalid"},
		"invalid after a trusted block": {[]verify.Chain{invalid}, trusted, "the chain of bob is invalid"},
		"one has the trusted block":     {[]verify.Chain{valid, withTrusted}, trusted, "<nil>"},
		"none has it":                   {[]verify.Chain{valid}, trusted, "use a height from 4 to 9"},
		"no blocks":                     {[]verify.Chain{{}}, trusted, "the source has no blocks"},
	} {
		err := new(verifyFlags).verifyError(&verify.Report{Chains: tt.chains, Complete: true}, tt.trusted)
		if got := fmt.Sprint(err); !strings.Contains(got, tt.want) {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

func TestPartialVerificationIsUnknown(t *testing.T) {
	trusted := &verify.TrustedBlock{Height: 1}

	for name, tt := range map[string]struct {
		chain   verify.Chain
		trusted *verify.TrustedBlock
		want    int
	}{
		"no fault":                  {verify.Chain{}, nil, usage.ExitUnknown},
		"with the trusted block":    {verify.Chain{Trusted: true}, trusted, usage.ExitUnknown},
		"without the trusted block": {verify.Chain{}, trusted, usage.ExitFailed},
		"a fault":                   {verify.Chain{Fault: &validation.ValidationError{}}, nil, usage.ExitFailed},
	} {
		err := new(verifyFlags).verifyError(&verify.Report{Chains: []verify.Chain{tt.chain}}, tt.trusted)
		if err == nil || usage.ExitCode(err) != tt.want {
			t.Errorf("%s: got %v, want the exit code %d", name, err, tt.want)
		}
	}
}
