package testdriver

import (
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
)

func TestCommandLease(t *testing.T) {
	var lease commandLease
	test := newNetwork().Test.PosTest

	for _, step := range []struct {
		name, value  string
		at, polledAt time.Duration
		want         nettest.CommandState
	}{
		{"no command", "", 0, 0, nettest.CommandNone},
		{"it starts", "running 1", 0, 0, nettest.CommandRunning},
		{"almost expired", "running 1", nettest.CommandTTL - 1, 0, nettest.CommandRunning},
		{"expired", "running 1", nettest.CommandTTL, 0, nettest.CommandNone},
		{"renewed", "running 2", time.Hour, 0, nettest.CommandRunning},
		{"it exits", "exited", 2 * time.Hour, time.Hour, nettest.CommandRunning},
		{"a poll that may have begun before", "exited", 3 * time.Hour, 3 * time.Hour, nettest.CommandRunning},
		{"a poll that began after", "exited", 4 * time.Hour, 4 * time.Hour, nettest.CommandExited},
	} {
		test.Annotations = map[string]string{v1alpha1.AnnotationCommand: step.value}
		if got := lease.observe(test, now.Add(step.at), now.Add(step.polledAt)); got != step.want {
			t.Errorf("%s: got %q, want %q", step.name, got, step.want)
		}
	}
}
