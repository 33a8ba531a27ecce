package lifecycle

import (
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/watch"
)

var (
	active     = &v1alpha1.PosNetworkSpec{}
	paused     = &v1alpha1.PosNetworkSpec{Paused: true}
	hibernated = &v1alpha1.PosNetworkSpec{Hibernate: true}

	running    = Validator{Node: watch.Node{PID: 7}, IsSupervised: true}
	restarting = Validator{IsSupervised: true}
	stopped    = Validator{Node: watch.Node{Stopped: true}}
	unstarted  = Validator{}
)

func TestOnManifest(t *testing.T) {
	for name, tt := range map[string]struct {
		spec      *v1alpha1.PosNetworkSpec
		validator Validator
		want      Action
	}{
		"a new validator starts":                  {active, unstarted, Run},
		"also in a paused network":                {paused, unstarted, Run},
		"a running one gets no second process":    {active, running, UpdatePeers},
		"nor does one that waits for its restart": {active, restarting, UpdatePeers},
		"a stopped one stays stopped":             {active, stopped, Leave},
		"hibernation stops a running one":         {hibernated, running, Halt},
		"hibernation starts none":                 {hibernated, unstarted, Halt},
	} {
		if got := OnManifest(tt.spec, tt.validator); got != tt.want {
			t.Errorf("%s: got action %d, want %d", name, got, tt.want)
		}
	}
}

func TestOnStart(t *testing.T) {
	for name, tt := range map[string]struct {
		spec      *v1alpha1.PosNetworkSpec
		validator Validator
		hasKeys   bool
		want      Action
		isRefused bool
	}{
		"stopped":                     {active, stopped, true, Restart, false},
		"waiting for its restart":     {active, restarting, true, Restart, false},
		"running":                     {active, running, true, Leave, false},
		"paused":                      {paused, stopped, true, Restart, false},
		"without keys":                {active, stopped, false, ReplaceKeys, false},
		"running without keys":        {active, running, false, ReplaceKeys, false},
		"paused and without keys":     {paused, stopped, false, Restart, false},
		"hibernated":                  {hibernated, stopped, true, Leave, true},
		"hibernated and without keys": {hibernated, stopped, false, Leave, true},
	} {
		if got, err := OnStart(tt.spec, tt.validator, Files{HasKeys: tt.hasKeys}); got != tt.want || (err != nil) != tt.isRefused {
			t.Errorf("%s: got action %d and %v, want %d", name, got, err, tt.want)
		}
	}
}

func TestCheckWipe(t *testing.T) {
	for name, tt := range map[string]struct {
		validator Validator
		isAllowed bool
	}{
		"stopped":                 {stopped, true},
		"never started":           {unstarted, true},
		"running":                 {running, false},
		"waiting for its restart": {restarting, false},
	} {
		if err := CheckWipe(tt.validator); (err == nil) != tt.isAllowed {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

func TestNeedsLastHeight(t *testing.T) {
	archive := watch.Node{IsArchive: true}
	pruning := watch.Node{}

	for name, tt := range map[string]struct {
		validator Validator
		other     watch.Node
		want      bool
	}{
		"another node prunes": {Validator{Node: archive, IsSupervised: true}, pruning, true},
		"no node prunes":      {Validator{Node: archive, IsSupervised: true}, archive, false},
		"it does not run":     {Validator{Node: archive}, pruning, false},
		"it is no archive":    {Validator{Node: pruning, IsSupervised: true}, pruning, false},
	} {
		if got := NeedsLastHeight(tt.validator, []watch.Node{tt.validator.Node, tt.other}); got != tt.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
