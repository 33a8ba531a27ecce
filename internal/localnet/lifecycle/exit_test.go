package lifecycle

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/localnet/validator"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
)

func TestBackoff(t *testing.T) {
	var b Backoff
	for i, step := range []struct{ uptime, want time.Duration }{
		{0, time.Second},
		{0, 2 * time.Second},
		{time.Minute - 1, 4 * time.Second},
		{0, 8 * time.Second},
		{0, 16 * time.Second},
		{0, 30 * time.Second},
		{0, 30 * time.Second},
		{time.Minute, time.Second},
		{0, 2 * time.Second},
	} {
		if got := b.Next(step.uptime); got != step.want {
			t.Errorf("exit %d: got %v, want %v", i, got, step.want)
		}
	}
}

func TestExit(t *testing.T) {
	crash := errors.New("panic")
	noStart := errors.Join(validator.StartError{})

	for name, tt := range map[string]struct {
		exit                               Exit
		failsStart, isCrash, failsShutdown bool
	}{
		"clean exit":                 {exit: Exit{HasRun: true}},
		"crash":                      {exit: Exit{Err: crash, HasRun: true}, isCrash: true, failsShutdown: true},
		"crash of the first process": {exit: Exit{Err: crash, HasRun: true, IsFirstStart: true}, isCrash: true, failsShutdown: true},
		"the first start fails":      {exit: Exit{Err: noStart, HasRun: true, IsFirstStart: true}, failsStart: true},
		"a later start fails":        {exit: Exit{Err: noStart, HasRun: true}, isCrash: true},
		"there was no attempt":       {exit: Exit{Err: crash}, isCrash: true},
	} {
		if got := tt.exit.FailsNetworkStart(); got != tt.failsStart {
			t.Errorf("%s: FailsNetworkStart is %v", name, got)
		}
		if got := tt.exit.IsCrash(); got != tt.isCrash {
			t.Errorf("%s: IsCrash is %v", name, got)
		}

		if got := tt.exit.ShutdownError(context.Canceled) != nil; got != tt.failsShutdown {
			t.Errorf("%s: the failure of a graceful stop is %v", name, got)
		}
		if tt.exit.ShutdownError(validator.ErrKill) != nil {
			t.Errorf("%s: a kill fails", name)
		}
	}
}
