package screen

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/posnet/posnet/internal/localnet/logs"
	files "github.com/posnet/posnet/internal/localnet/state"
)

// fakeControl records the last request.
type fakeControl struct {
	request string
	err     error
}

func (f *fakeControl) Stop(name string) error {
	f.request = "stop " + name
	return f.err
}

func (f *fakeControl) Start(name string) error {
	f.request = "start " + name
	return f.err
}

func (f *fakeControl) Save() error {
	f.request = "save"
	return f.err
}

func (f *fakeControl) Restore() error {
	f.request = "restore"
	return f.err
}

func TestSnapshotKeys(t *testing.T) {
	for keys, want := range map[string]string{"w": "save", "Ry": "restore", "R": "", "RR": "", "Rny": "", "Rw": ""} {
		f := &fakeControl{}
		var m tea.Model = newModel(f)
		for _, key := range keys {
			var cmd tea.Cmd
			if m, cmd = m.Update(keyPress(string(key))); cmd != nil {
				cmd()
			}
		}

		if f.request != want {
			t.Errorf("%s requests %q, want %q", keys, f.request, want)
		}
	}
}

func TestStopAndStartKeys(t *testing.T) {
	f := &fakeControl{}
	press := func(m Model) tea.Msg {
		t.Helper()
		f.request = ""
		if _, cmd := m.Update(keyPress("s")); cmd != nil {
			return cmd()
		}
		return nil
	}
	snap := quickstart(128)
	m := sendMessages(newModel(f), snap)
	if press(m); f.request != "" {
		t.Errorf("without a selection, s requests %q", f.request)
	}
	m = sendMessages(m, keyPress("j"), keyPress("j"))
	if press(m); f.request != "stop bob" {
		t.Errorf("s requests %q", f.request)
	}
	snap.Nodes[1].Stopped = true
	f.err = errors.New("no such file")
	if w, _ := press(m).(logs.Warning); f.request != "start bob" || w.Text != "no such file" || !w.Error {
		t.Errorf("s requests %q and shows %+v", f.request, w)
	}
}

func TestSelectionStaysVisible(t *testing.T) {
	m := sendMessages(newModel(nil), manyValidators(100))
	for _, key := range []rune{tea.KeyDown, tea.KeyPgDown, tea.KeyPgDown, tea.KeyUp, tea.KeyPgUp, tea.KeyUp, tea.KeyPgUp, tea.KeyPgUp} {
		m = sendMessages(m, tea.KeyPressMsg{Code: key})
		if i := m.selectedIndex(); i < m.scroll || i >= m.scroll+m.layout().validators {
			t.Errorf("row %d is selected, and %d to %d are visible", i, m.scroll, m.scroll+m.layout().validators-1)
		}
	}
	if m.selectedIndex() != 0 || m.scroll != 0 {
		t.Errorf("at the top, row %d is selected and row %d is the first", m.selectedIndex(), m.scroll)
	}
	m = sendMessages(m, manyValidators(3), keyPress("j"), keyPress("j"), keyPress("j"), keyPress("j"))
	if m.selectedIndex() != 2 {
		t.Errorf("row %d is selected, want the last one", m.selectedIndex())
	}
}

func TestRestoreNamesTheCheckpoints(t *testing.T) {
	dir := t.TempDir()
	m := New("dev", dir, &fakeControl{}, time.Now())
	if err := os.MkdirAll(filepath.Join(dir, files.CheckpointsDir, "prepared"), 0o700); err != nil {
		t.Fatal(err)
	}

	asking, _ := m.Update(keyPress("R"))
	if view := asking.View().Content; !strings.Contains(view, "prepared") {
		t.Errorf("the question omits the checkpoint:\n%s", view)
	}
}
