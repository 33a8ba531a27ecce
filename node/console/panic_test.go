package console_test

import (
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/posnet/posnet/internal/testkits/virtualtest"
	"github.com/posnet/posnet/node/console"
)

func TestPanicIsLoggedAsAnError(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		f := newFakeBackend()
		f.enter = func(balance, _ uint64) error {
			if balance == 13 {
				panic("planted defect")
			}
			return nil
		}

		var log strings.Builder
		logger := slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelError}))
		address := serve(t, f, console.Options{Logger: logger, MaxSessions: 1})

		unlucky := connect(t, address)
		unlucky.typeText("13\n72\n")
		unlucky.readAll()
		unlucky.Close()
		synctest.Wait()

		if !strings.Contains(log.String(), "planted defect") {
			t.Errorf("the errors in the log are %q", &log)
		}

		next := connect(t, address)
		next.enterDraw(f, "100")
		f.commit(alice, 72)
		next.readUntil("winning validator")
	})
}
