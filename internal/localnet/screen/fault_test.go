package screen

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/livefault"
)

// faultRecorder records the last change.
type faultRecorder struct {
	fakeControl
	livefault.Target
}

func (f *faultRecorder) Faults() (context.Context, livefault.Target) { return context.Background(), f }

func (f *faultRecorder) Check(_ context.Context, fault string) (string, error) {
	if strings.Contains(fault, "eve") {
		return "", errors.New("no validator eve")
	}
	if strings.HasPrefix(fault, "wipe") {
		return "it is lost", nil
	}
	return "", nil
}

func (f *faultRecorder) Add(_ context.Context, fault string, d time.Duration) (v1alpha1.FaultStatus, error) {
	f.request = fmt.Sprint(fault, " ", d)
	return v1alpha1.FaultStatus{}, nil
}

func (f *faultRecorder) Clear(_ context.Context, faults livefault.Selection) error {
	f.request = strings.TrimSpace("clear " + string(faults))
	return nil
}

func TestFaultPrompt(t *testing.T) {
	special := map[rune]rune{'\n': tea.KeyEnter, '\b': tea.KeyBackspace, '\x1b': tea.KeyEscape}

	for keys, want := range map[string]struct{ request, shown string }{
		"f":                     {"", "partition cut"},
		"fdelay":                {"", "as in delay 200ms dave"},
		"fstop q\bs --for 5s\n": {"stop s 5s", ""},
		"fstop a --for\n":       {"", "--for"},
		"fstop eve\n":           {"", "no validator eve"},
		"fstop a\x1b\n":         {"", "f fault"},
		"fwipe a\n":             {"", "it is lost. Continue?"},
		"fwipe a\n\n":           {"", "f fault"},
		"fwipe a\ny":            {"wipe a 1m0s", ""},
		"fclear stop a\n":       {"clear stop a", ""},
		"fclear\n":              {"clear", ""},
	} {
		f := &faultRecorder{}
		m, _ := newModel(f).Update(quickstart(10))
		for _, key := range keys {
			press := keyPress(string(key))
			if code, ok := special[key]; ok {
				press = tea.KeyPressMsg{Code: code}
			}

			var cmd tea.Cmd
			if m, cmd = m.Update(press); cmd != nil {
				m, _ = m.Update(cmd())
			}
		}

		if shown := m.(Model).render(); f.request != want.request || !strings.Contains(shown, want.shown) {
			t.Errorf("%q requests %q, want %+v:\n%s", keys, f.request, want, shown)
		}
	}
}
