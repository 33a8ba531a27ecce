package mine

import (
	"context"
	"io"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/control/mining"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
)

// recordingSelector notes the advance that the command asks for.
type recordingSelector struct {
	Selector
	advance time.Duration
}

func (*recordingSelector) AddFlags(*cobra.Command) {}

func (s *recordingSelector) Advancer(*cobra.Command) (mining.AdvanceFunc, error) {
	return func(_ context.Context, by time.Duration, _ uint64, _ func(mining.Progress)) error {
		s.advance = by
		return nil
	}, nil
}

func requestedAdvance(ctx context.Context, text string) (time.Duration, error) {
	s := &recordingSelector{}
	cmd := New("posnet", s)
	cmd.SetArgs([]string{"--advance=" + text})
	cmd.SetOut(io.Discard)
	cmd.SetErr(io.Discard)

	err := cmd.ExecuteContext(ctx)
	return s.advance, err
}

func TestAdvanceAcceptsDurationsAndDays(t *testing.T) {
	for text, want := range map[string]time.Duration{
		"14d":    336 * time.Hour,
		"010d":   240 * time.Hour,
		"36500d": 876000 * time.Hour,

		// The test libraries send these forms.
		"336h0m0s": 336 * time.Hour,
		"1.5s":     1500 * time.Millisecond,
		"7ms":      7 * time.Millisecond,
		"8us":      8 * time.Microsecond,
		"9µs":      9 * time.Microsecond,
	} {
		if got, err := requestedAdvance(t.Context(), text); err != nil || got != want {
			t.Errorf("%s advances by %v, want %v: %v", text, got, want, err)
		}
	}
}

func TestAdvanceRefusesOtherValues(t *testing.T) {
	const wrapsToMinutes = "213504d" // its nanoseconds are just above 2^64

	for _, text := range []string{"", "d", "14", "0d", "-1d", "1.5d", "1d12h", "1h1d", "0x10d", "1_0d", "36501d", wrapsToMinutes} {
		if got, err := requestedAdvance(t.Context(), text); err == nil {
			t.Errorf("%q advances by %v", text, got)
		}
	}
}
