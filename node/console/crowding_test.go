package console_test

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/node/console"
	"github.com/posnet/posnet/node/rpc/message"
)

// countingBackend has guests at another validator, too.
type countingBackend struct {
	*fakeBackend
	elsewhere int
}

func (b countingBackend) Validators(context.Context, uint64) (message.Validators, error) {
	return message.Validators{Validators: []message.Validator{{Guests: len(b.allEntries())}, {Guests: b.elsewhere}}}, nil
}

// The draw has ten places. Each digit is a guest, and stands for its address.
func TestCrowdingIsLogged(t *testing.T) {
	for name, c := range map[string]struct {
		guests       string
		elsewhere    int
		wantWarnings int
	}{
		"all places":           {guests: "1111111111", wantWarnings: 3},
		"the rest of the draw": {guests: "112", elsewhere: 7, wantWarnings: 3},
		"a free place":         {guests: "111111111"},
		"a second tab":         {guests: "1123456789"},
		"one guest":            {guests: "1", elsewhere: 9},
	} {
		synctest.Test(t, func(t *testing.T) {
			guests := console.NewGuests(countingBackend{newFakeBackend(), c.elsewhere}, 0)
			ctx, cancel := context.WithTimeout(t.Context(), 150*time.Second)
			defer cancel()

			go func() {
				for _, digit := range c.guests {
					time.Sleep(time.Second)
					if err := guests.New(fmt.Sprintf("192.0.2.%c:1", digit), func() {}).Enter(ctx, 1, 1); err != nil {
						t.Error(err)
					}
				}
			}()

			var log strings.Builder
			guests.LogCrowding(ctx, slog.New(slog.NewTextHandler(&log, nil)))

			lines, named := strings.Count(log.String(), "\n"), strings.Count(log.String(), "address=192.0.2.1 ")
			if lines != c.wantWarnings || named != lines {
				t.Errorf("%s: want %d warnings, got\n%s", name, c.wantWarnings, log.String())
			}
		})
	}
}
