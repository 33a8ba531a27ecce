package plan

import (
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
)

func TestIsOutdated(t *testing.T) {
	running := config.Config{Peers: make([]config.Peer, 1)}

	for name, tt := range map[string]struct {
		planned config.Config
		want    bool
	}{
		"no change":       {running, false},
		"other peers":     {config.Config{Peers: make([]config.Peer, 2)}, false},
		"another setting": {config.Config{Peers: running.Peers, Pprof: true}, true},
	} {
		if got := IsOutdated(running, tt.planned); got != tt.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestProcess(t *testing.T) {
	for name, tt := range map[string]struct {
		isRunning, isOutdated bool
		want                  converge.Validator
	}{
		"current":              {true, false, converge.Validator{Pod: converge.PodCurrent, Applied: true}},
		"outdated":             {true, true, converge.Validator{Pod: converge.PodOld}},
		"stopped":              {false, false, converge.Validator{Pod: converge.PodNone, Applied: true}},
		"stopped and outdated": {false, true, converge.Validator{Pod: converge.PodNone, Applied: true}},
	} {
		got := Process(converge.Validator{}, tt.isRunning, tt.isOutdated)
		if got.Pod != tt.want.Pod || got.Applied != tt.want.Applied {
			t.Errorf("%s: got %+v", name, got)
		}
		if got.PodRunning != tt.isRunning || got.PodReady != tt.isRunning || !got.HasRun {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

func TestLoopState(t *testing.T) {
	now := time.Unix(1, 0)
	spec := &v1alpha1.PosNetworkSpec{}

	var lenient genesis.Genesis
	strict := genesis.Genesis{Validators: make([]genesis.Validator, 2)}
	strict.Params.Staking.Downtime.MinSignedPercent = 1

	for name, tt := range map[string]struct {
		actual, planned *genesis.Genesis
		jails           bool
	}{
		"the chain jails":     {&strict, &lenient, true},
		"only the spec jails": {&lenient, &strict, false},
	} {
		s := LoopState(now, spec, tt.actual, tt.planned)
		if s.Jails != tt.jails || len(s.Desired) != len(tt.planned.Validators) {
			t.Errorf("%s: got %+v", name, s)
		}
		if !s.Time.Equal(now) || !s.PollTime.Equal(now) || s.Spec != spec || !s.HasAuthority {
			t.Errorf("%s: got %+v", name, s)
		}
	}
}

func TestChainIsUnknownWithoutValidators(t *testing.T) {
	staking := &message.Staking{}

	if chain := Chain(nil, staking); chain != nil {
		t.Errorf("without validators: got %+v", chain)
	}
	if chain := Chain(&message.Validators{}, staking); chain == nil || chain.Staking != staking {
		t.Errorf("with validators: got %+v", chain)
	}
}
