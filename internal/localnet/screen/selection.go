package screen

import (
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/logs"
	"github.com/posnet/posnet/internal/localnet/watch"
)

// selectedIndex returns the row of the selected validator; -1: none is selected.
func (m Model) selectedIndex() int {
	if m.snap == nil || m.selected == "" {
		return -1
	}
	return slices.IndexFunc(m.snap.Status.ValidatorStatuses, func(v v1alpha1.ValidatorStatus) bool { return v.Name == m.selected })
}

// moveSelection selects the validator that is a number of rows below the selected one, and scrolls
// to it. Without a selection, it selects the first visible one.
func (m Model) moveSelection(rows int) Model {
	if m.snap == nil || len(m.snap.Status.ValidatorStatuses) == 0 {
		return m
	}
	last := len(m.snap.Status.ValidatorStatuses) - 1
	i := m.selectedIndex()
	if i < 0 {
		i = m.scroll
	} else {
		i += rows
	}
	i = max(0, min(i, last))
	m.selected = m.snap.Status.ValidatorStatuses[i].Name
	if i == last {
		i = m.participants() - 1 // the row of the guests follows
	}
	m.scroll = m.clampScroll(max(min(m.scroll, i), i-m.layout().validators+1))
	return m
}

func (m Model) node(name string) watch.Node {
	i := slices.IndexFunc(m.snap.Nodes, func(n watch.Node) bool { return n.Name == name })
	if i < 0 {
		return watch.Node{}
	}
	return m.snap.Nodes[i]
}

// toggleSelected returns a command that stops the selected validator, or starts it if it is stopped.
func (m Model) toggleSelected() tea.Cmd {
	if m.pager.isOpen() || m.selectedIndex() < 0 {
		return nil
	}
	name, change := m.selected, m.control.Stop
	if m.node(name).Stopped {
		change = m.control.Start
	}
	return run(name, func() error { return change(name) })
}

// run returns a command that changes a validator or the network with this name.
func run(name string, change func() error) tea.Cmd {
	return func() tea.Msg {
		if err := change(); err != nil {
			return logs.Warning{Node: name, Time: time.Now(), Error: true, Text: err.Error()}
		}
		return nil // the next snapshot or a message shows the result
	}
}
