// Package screen shows a running network: as a live screen on a terminal, or as lines.
package screen

import (
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/posnet/posnet/internal/localnet/checkpoint"
	"github.com/posnet/posnet/internal/localnet/logs"
	"github.com/posnet/posnet/internal/localnet/watch"
)

// Control changes the running network. Its methods can take seconds.
type Control interface {
	Stop(validator string) error
	Start(validator string) error
	// Save saves the accounts.
	Save() error
	// Restore starts a new chain with the accounts that were saved last.
	Restore() error
}

// The lines above the key hints show an event for this time, or until a key is pressed.
const (
	warningDuration = 15 * time.Second
	infoDuration    = 4 * time.Second
)

// Model is the state of the screen. It gets the time in messages, so that tests control it.
type Model struct {
	network  string // its name
	dir      string // of the network
	program  string // how the user runs posnet
	control  Control
	now      time.Time
	width    int
	height   int
	snap     *watch.Snapshot // nil until the first poll
	shown    *[]event        // above the key hints, oldest first; a pointer keeps Model comparable
	history  *history        // nil: empty
	rule     builderRule     // of snap
	pager    pager
	asking   bool         // whether to delete the chain
	askText  string       // while asking
	prompt   *faultPrompt // nil: closed
	selected string       // validator; empty: none
	scroll   int          // index of the first visible row of the table
}

// New returns the screen of a network with its name and directory.
func New(network, dir string, control Control, now time.Time) Model {
	return Model{network: network, dir: dir, program: programName, control: control, now: now, width: 80, height: 24}
}

type tick time.Time

func nextTick() tea.Cmd { return tea.Every(time.Second, func(t time.Time) tea.Msg { return tick(t) }) }

// Init implements tea.Model.
func (m Model) Init() tea.Cmd { return nextTick() }

// Update implements tea.Model. In addition to the messages of the terminal, it handles
// *watch.Snapshot and logs.Warning.
func (m Model) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	switch msg := msg.(type) {
	case *watch.Snapshot:
		m.snap = msg
		if msg.Manifest != nil && msg.Manifest.Spec.Builder.When != m.rule.text {
			m.rule = newBuilderRule(msg.Manifest.Spec.Builder.When)
		}
		m.history = m.past().withBlocks(msg)
		m.now = laterTime(m.now, msg.Time)
		m.scroll = m.clampScroll(m.scroll)
	case tick:
		m.now = laterTime(m.now, time.Time(msg))
		return m, nextTick()
	case logs.Warning:
		return m.withWarning(msg), nil
	case tea.WindowSizeMsg:
		m.width, m.height = msg.Width, msg.Height
		m.scroll = m.clampScroll(m.scroll)
	case *faultPrompt:
		m.prompt = msg
	case tea.KeyPressMsg:
		m.shown = nil
		if m.prompt != nil && msg.String() != "ctrl+c" {
			var cmd tea.Cmd
			m.prompt, cmd = m.prompt.handleKey(msg)
			return m, cmd
		}
		return m.handleKey(msg.String())
	}
	return m, nil
}

func laterTime(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

func (m Model) handleKey(key string) (tea.Model, tea.Cmd) {
	if m.asking && key != "ctrl+c" {
		m.asking = false
		m.askText = ""
		if key == "y" || key == "Y" {
			return m, run(m.network, m.control.Restore)
		}
		return m, nil
	}

	switch key {
	case "ctrl+c", "q":
		return m, tea.Quit
	case "?", "h":
		m.pager = m.pager.toggle(helpTitle)
	case "m":
		m.pager = m.pager.toggle(messagesTitle)
	case "esc":
		m.pager = pager{}
		m.selected = ""
	case "up", "k":
		return m.move(-1), nil
	case "down", "j":
		return m.move(1), nil
	case "pgup":
		return m.move(-m.scrollRows()), nil
	case "pgdown":
		return m.move(m.scrollRows()), nil
	case "s":
		return m, m.toggleSelected()
	case "f":
		if control, ok := m.control.(faultControl); ok {
			m.prompt = &faultPrompt{control: control, network: m.network}
		}
	case "w":
		return m, run(m.network, m.control.Save)
	case "R": // upper case, because it deletes the chain
		m.asking = true
		m.askText = restoreQuestion(m.dir)
	}
	return m, nil
}

// move scrolls the pager if it is open, and otherwise moves the selection.
func (m Model) move(rows int) Model {
	if !m.pager.isOpen() {
		return m.moveSelection(rows)
	}

	m.pager = m.pager.scrolled(rows, m.pagerRows(), len(m.pagerText()))
	return m
}

// scrollRows returns the number of visible rows of the part that scrolls.
func (m Model) scrollRows() int {
	if m.pager.isOpen() {
		return m.pagerRows()
	}
	return m.layout().validators
}

func (m Model) clampScroll(to int) int {
	return max(0, min(to, m.participants()-m.layout().validators))
}

// participants returns the number of rows of the whole table.
func (m Model) participants() int {
	if m.snap == nil {
		return 0
	}
	n := len(m.snap.Status.ValidatorStatuses)
	if m.hasOtherParticipants() {
		n++
	}
	return n
}

// hasOtherParticipants reports whether guests or former validators took part in the lottery.
func (m Model) hasOtherParticipants() bool {
	return m.snap.Head.Guests > 0 || m.snap.Others.Expected > 0
}

// restoreQuestion names all that Control.Restore deletes in the directory of a network.
func restoreQuestion(dir string) string {
	if loss, hasAny := checkpoint.Describe(dir); hasAny {
		return "Delete this chain and " + loss + ", and start a new chain with the saved accounts? [y/N]"
	}
	return "Delete this chain, and start a new one with the saved accounts? [y/N]"
}
