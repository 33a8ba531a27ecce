package screen

import (
	"fmt"
	"slices"
	"time"

	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/localnet/watch"
)

const (
	maxBlocks = 200 // more than the rows of a terminal
	maxEvents = 8   // older ones are in posnet logs
)

// history has the blocks and events that a tall screen shows, newest first. It is immutable.
type history struct {
	chain  watch.History
	blocks []v1alpha1.Winner // without gaps
	events []event
}

func (m Model) past() history { return ptr.Deref(m.history, history{}) }

func (h history) withBlocks(s *watch.Snapshot) *history {
	blocks := s.Status.Winners
	if len(blocks) > 0 && s.History() == h.chain {
		previous := blocks[len(blocks)-1].Height - 1
		if i := slices.IndexFunc(h.blocks, func(b v1alpha1.Winner) bool { return b.Height == previous }); i >= 0 {
			blocks = slices.Concat(blocks, h.blocks[i:])
		}
	}

	h.chain = s.History()
	h.blocks = blocks[:min(len(blocks), maxBlocks)]

	return &h
}

func (h history) withEvent(e event) *history {
	h.events = append([]event{e}, h.events[:min(len(h.events), maxEvents-1)]...)

	return &h
}

// revertNote returns the end of the heading of the blocks. It stays, because the event of a revert can expire while the nodes restart.
func (m Model) revertNote() string {
	revert := m.snap.Head.LastRevert
	if revert == nil {
		return ""
	}

	name := printable.Line(revert.Checkpoint, maxSentenceBytes)
	return fmt.Sprintf("  reverted to height %d (checkpoint %s)", revert.Height, name)
}

func (m Model) events(rows int) []string {
	lines := []string{headingStyle.Render("   EVENTS")}

	for _, e := range m.past().events[:rows] {
		text := e.sentence
		if !e.Info {
			text = warningStyle.Render(text)
		}
		lines = append(lines, "   "+faintStyle.Render(e.Time.Format(time.TimeOnly))+"  "+text)
	}

	return lines
}
