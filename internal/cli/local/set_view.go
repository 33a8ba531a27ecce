package local

import (
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/cli/output"
	"github.com/posnet/posnet/internal/localnet/admin"
)

// setLineInterval is the time between two lines of progress. Most changes are complete before the first one.
const setLineInterval = 7 * time.Second

// setView shows the progress of posnet set. A state that lasts gets a line of its own, because a terminal cuts off the
// end of its last line, where the remedy is.
type setView struct {
	line       *output.StatusLine
	isTerminal bool
	isAccepted bool

	state, printedState string
	printedAt           time.Time
}

func newSetView(cmd *cobra.Command) *setView {
	out := cmd.ErrOrStderr()

	return &setView{line: output.NewStatusLine(out), isTerminal: output.IsTerminal(out), printedAt: time.Now()}
}

func (v *setView) show(p admin.SetProgress) {
	v.isAccepted = true
	v.state = p.State
	for _, text := range p.Notices {
		v.line.Print("Warning: %s", text)
	}

	if v.state == v.printedState {
		return
	}
	if time.Since(v.printedAt) >= setLineInterval {
		v.line.Print("%s", v.state)
		v.printedState = v.state
		v.printedAt = time.Now()
	} else if v.isTerminal {
		v.line.Update("%s", v.state)
	}
}
