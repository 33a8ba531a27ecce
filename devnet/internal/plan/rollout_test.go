package plan

import (
	"testing"

	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/node/config"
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
