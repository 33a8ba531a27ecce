package screen

import (
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"
)

func TestProgramIsShown(t *testing.T) {
	s := quickstart(128)
	s.Nodes[3].Program = "/home/me/mynode"
	m := sendMessages(newModel(&fakeControl{}), tea.WindowSizeMsg{Width: 120, Height: 40}, s)

	for want, m := range map[string]Model{"dave (mynode)": m, "/home/me/mynode": sendMessages(m, keyPress("?"))} {
		if text := ansi.Strip(m.render()); !strings.Contains(text, want) || strings.Count(text, "mynode") != 1 {
			t.Errorf("want %q once in\n%s", want, text)
		}
	}
}

func TestPprofCommandIsShown(t *testing.T) {
	s := quickstart(128)
	s.Nodes[0].Pprof = true

	const want = "go tool pprof http://127.0.0.1:9464/debug/pprof/profile"
	for height := 10; height <= 40; height++ {
		m := sendMessages(newModel(&fakeControl{}), tea.WindowSizeMsg{Width: 80, Height: height}, s)

		text := ansi.Strip(m.render())
		if (height == 40 || strings.Contains(text, "/metrics")) && !strings.Contains(text, want) {
			t.Errorf("want %q in\n%s", want, text)
		}
	}
}
