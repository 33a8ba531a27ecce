package livefault_test

import (
	"cmp"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/livefault"
	"github.com/posnet/posnet/internal/nettest/testfault"
	"github.com/posnet/posnet/node/config/faultfile"
	"github.com/posnet/posnet/node/faults"
	"github.com/posnet/posnet/node/health/liveness"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// letters stand for the validators of a network with equal stakes. Its chain halts without five of them.
const letters = "ABCDEFGHIJKLM"

// The notice of a fault is truncated, which must not change what a node concludes.
func TestDiagnosisIgnoresLengthOfNames(t *testing.T) {
	cases := map[string]map[string]message.HaltReason{
		testfault.Disconnect: {"B,C,D,E": "", "B,C,D,E,F": message.HaltNoQuorum, "B,C,D,A": message.HaltCutOff},
		testfault.Partition:  {"B,C D,E": "", "B,C D,E F": message.HaltNoQuorum},
		testfault.Cut:        {"B,C,D,E:": "", "B,C: D,E: :F": message.HaltNoQuorum, ":B,C,D,A": message.HaltCutOff},
		testfault.Stop:       {"B,C,D,E": "", "B,C,D,E,F": message.HaltNoQuorum},
		testfault.Withhold:   {"B,C,D,E": "", "B,C,D,E,F": message.HaltNoQuorum},
		testfault.Equivocate: {"B,C,D,E": ""},
		testfault.Censor:     {"B,C,D,E,F": ""},
		testfault.Delay:      {"1s B,C,D,E,F": ""},
	}
	suffix := strings.Repeat("x", types.MaxNameBytes-1)
	var cache liveness.Cache // several cases have the same notice

	for _, kind := range testfault.Fields() {
		if len(cases[kind]) == 0 && kind != testfault.Wipe { // a wipe does not last
			t.Errorf("%s has no case", kind)
		}

		for args, want := range cases[kind] {
			short := diagnose(t, new(liveness.Cache), kind+" "+args, "")
			long := diagnose(t, &cache, kind+" "+args, suffix)
			long.Message = strings.ReplaceAll(long.Message, suffix, "")

			if short.Reason != want || long != short {
				t.Errorf("%s %s: got %+v with short names and %+v with long ones, want %q", kind, args, short, long, want)
			}
		}
	}
}

// diagnose returns what validator A reports under a fault, before it notices any lost connection. All names get a suffix.
func diagnose(t *testing.T, cache *liveness.Cache, fault, suffix string) message.Halt {
	n := newNetwork()
	var list message.Validators
	for letter := range strings.SplitSeq(letters, "") {
		name := strings.ToLower(letter) + suffix
		fault = strings.ReplaceAll(fault, letter, name)

		n.Spec.Validators = append(n.Spec.Validators, v1alpha1.Validator{Name: name, Stake: 1})
		n.Status.ValidatorStatuses = append(n.Status.ValidatorStatuses,
			v1alpha1.ValidatorStatus{Name: name, Stake: 1, EffectiveStake: 1, Online: true, Voting: true})
		list.Validators = append(list.Validators,
			message.Validator{Name: name, Key: types.PublicKey{name[0]}, EffectiveStake: 1, Online: true})
	}

	plan := n.Plan([]livefault.Request{livefault.NewRequest(fault, time.Now(), time.Hour)}, time.Now())
	if plan.IsEmpty() {
		t.Fatalf("the fault is rejected: %+v", plan.Status(nil, nil))
	}

	dir, network := t.TempDir(), types.Hash{1}
	if err := os.WriteFile(filepath.Join(dir, faultfile.Name), plan.File.Encode(network), 0o600); err != nil {
		t.Fatal(err)
	}

	self := list.Validators[0]
	injector := faults.New(network, types.PublicKey{}, emptyMesh{}, slog.New(slog.DiscardHandler))
	defer injector.Close()
	injector.FollowFile(dir, self.Name)

	status := message.Status{Name: self.Name, Key: self.Key, Ready: true, Voting: true, Faults: injector.Status()}
	return *cmp.Or(cache.Diagnose(status, list, nil).Halt, &message.Halt{})
}

type emptyMesh struct{}

func (emptyMesh) Peers() []p2p.PeerInfo                       { return nil }
func (emptyMesh) SetFaults(map[types.PublicKey]p2p.Fault)     {}
func (emptyMesh) Faults() map[types.PublicKey]p2p.FaultStatus { return nil }
