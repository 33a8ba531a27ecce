package screen

import (
	"fmt"
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/localnet/watch"
	"github.com/posnet/posnet/node/health/nodestatus"
)

// View implements tea.Model.
func (m Model) View() tea.View {
	v := tea.NewView(m.render())
	v.AltScreen = true
	v.WindowTitle = "posnet " + m.network
	return v
}

// render returns one line per row of the terminal, truncated to its width.
func (m Model) render() string {
	var lines []string
	switch {
	case m.pager.isOpen():
		lines = m.pagerPage()
	case m.snap == nil:
		lines = []string{m.title("Starting", ""), "", " No validator has started yet."}
	case m.snap.Starting:
		lines = []string{m.title("Starting", ""), "", m.startProgress()}
	default:
		lines = m.page()
	}
	body := max(m.height-footerRows, 0)
	for len(lines) < body {
		lines = append(lines, "")
	}

	if question := m.question(); len(question) > 0 { // it covers the hints, because it takes all keys
		lines = coverEnd(append(lines[:body], ""), question)
	} else {
		lines = append(coverEnd(lines[:body], m.eventLines()), m.footer())
	}

	for i := range lines {
		lines[i] = truncate(lines[i], m.width)
	}
	return strings.Join(lines[:min(len(lines), max(m.height, 1))], "\n")
}

// coverEnd replaces the last lines with those of a cover that fit.
func coverEnd(lines, cover []string) []string {
	copy(lines[max(len(lines)-len(cover), 0):], cover)

	return lines
}

func (m Model) page() []string {
	l := m.layout()
	lines := append([]string{m.title(string(m.snap.Status.Phase), m.headline())}, m.summary()...)
	part := func(rows []string) {
		if l.spaced {
			lines = append(lines, "")
		}
		lines = append(lines, rows...)
	}
	part(append(m.table(l.validators), m.tableNotes()...))
	if l.blocks > 0 {
		if l.spaced {
			lines = append(lines, m.scrollHint(l.validators))
		}
		lines = append(lines, m.blocks(l.blocks)...)
	}
	if l.events > 0 {
		part(m.events(l.events))
	}
	if l.addresses {
		rows := m.addresses() // at the bottom, so that they do not move while the list of blocks grows
		if l.guide {
			rows = m.withGuide(rows, m.height-footerRows-len(lines)-1) // a blank row follows the blocks
		}
		for len(lines)+len(rows) < m.height-footerRows {
			lines = append(lines, "")
		}
		lines = append(lines, rows...)
	}
	return lines
}

// scrollHint returns the row below the table. It is blank if the whole table is visible.
func (m Model) scrollHint(visible int) string {
	if visible >= m.participants() {
		return ""
	}
	return faintStyle.Render(fmt.Sprintf("   ↑↓ %d more", m.participants()-visible))
}

// title returns the first line, with the headline on the right.
func (m Model) title(phase, headline string) string {
	nameWidth := m.width - ansi.StringWidth(" posnet   "+phase+" "+headline+" ")
	name := truncate(m.network, max(nameWidth, minNameWidth))

	left := " " + boldStyle.Render("posnet "+name) + "  " + phaseStyle(v1alpha1.Phase(phase)).Render(phase)
	gap := m.width - ansi.StringWidth(left) - ansi.StringWidth(headline) - 1
	if gap < 1 {
		return left + " " + headline
	}
	return left + spaces(gap) + headline
}

func (m Model) blockAge(t time.Time) time.Duration { return m.now.Add(m.snap.Head.Advanced()).Sub(t) }

func (m Model) headline() string {
	s := m.snap.Status
	if s.HeadTime == nil {
		return "height " + boldStyle.Render(fmt.Sprint(s.Height))
	}
	return "height " + boldStyle.Render(fmt.Sprint(s.Height)) + faintStyle.Render(" "+relativeTime(m.blockAge(s.HeadTime.Time)))
}

func (m Model) summary() []string {
	s := m.snap.Status
	first := []string{
		"pool " + printable.Count(m.snap.Head.PoolSize, "record"),
		m.consensusStep(),
		printable.Count(m.snap.Head.Totals.Records, "record") + " committed",
	}
	stake := fmt.Sprintf("online stake %s of %s, fault margin %s",
		formatStake(s.OnlineStake), formatStake(s.TotalStake), formatStake(s.FaultMargin))
	if s.OnlineStake < s.TotalStake {
		stake = m.quorum()
	}
	second := []string{stake, m.lottery()}
	if f := m.snap.Fairness; f != nil && !f.Fair {
		second[0], second[1] = second[1], second[0] // the second part may not fit
	}

	return slices.Concat([]string{m.joinFitting(first), m.joinFitting(second)}, m.alerts())
}

// alerts returns the lines about faults and problems that follow the summary.
func (m Model) alerts() []string {
	problemRows := max(minProblemRows, m.height/problemRowsDivisor)

	return append(shorten(m.faultLines(), maxNoteRows), shorten(m.newProblemLines(), problemRows)...)
}

func (m Model) tableNotes() []string {
	return append(m.averageNote(), shorten(m.jailLines(), maxNoteRows)...)
}

// Consensus steps without a proposed block.
const (
	waitStep = "wait" // for minBlockInterval
	idleStep = "idle" // for a candidate block
)

func (m Model) consensusStep() string {
	switch m.snap.Head.Step {
	case "":
		return "no node responds"
	case waitStep:
		return "waiting for the next height"
	case idleStep:
		return "idle"
	}
	return fmt.Sprintf("block %d: round %d, %s", m.snap.Status.Height+1, m.snap.Head.Round, m.snap.Head.Step)
}

// worstCondition returns the message and the time of the most severe problem. The message is empty
// if there is none.
func worstCondition(s *watch.Snapshot) (string, time.Time) {
	for _, severe := range []string{
		v1alpha1.ConditionDiverged, v1alpha1.ConditionQuorumLost, v1alpha1.ConditionDegraded,
		v1alpha1.ConditionValidatorBanned, v1alpha1.ConditionValidatorJailed, v1alpha1.ConditionProgressing,
	} {
		for _, c := range s.Status.Conditions {
			if c.Type != severe || c.Status != metav1.ConditionTrue {
				continue
			}

			if c.Type == v1alpha1.ConditionDiverged {
				c.Message += fmt.Sprintf(`: to start a new chain, run "posnet reset%s"`, s.Flags)
			}
			return c.Message, c.LastTransitionTime.Time
		}
	}

	// The chain is healthy then, so none of those conditions is true.
	ready := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionReady)
	if ready != nil && (ready.Reason == conditions.ReasonRegionsIgnored || ready.Reason == conditions.ReasonBandwidthIgnored) {
		return ready.Message, ready.LastTransitionTime.Time
	}
	return "", time.Time{}
}

func (m Model) lottery() string {
	switch f := m.snap.Fairness; {
	case f == nil || f.Draws == 0:
		return ""
	case !f.Fair:
		return errorStyle.Render(fmt.Sprintf("lottery UNFAIR (p = %.2g, %s)", f.PValue, printable.Count(f.Draws, "draw")))
	case nodestatus.HasTooFewDraws(*f):
		return fmt.Sprintf("too few draws to judge (%d of %d)", f.Draws, nodestatus.MinDraws)
	default:
		return fmt.Sprintf("lottery fair (p = %.2f, %s)", f.PValue, printable.Count(f.Draws, "draw"))
	}
}

// joinFitting joins the parts that fit on one line.
func (m Model) joinFitting(parts []string) string {
	line := ""
	for _, p := range parts {
		switch {
		case p == "":
		case line == "":
			line = " " + p
		case ansi.StringWidth(line+p)+3 <= m.width:
			line += faintStyle.Render(" · ") + p
		}
	}
	return line
}

func (m Model) startProgress() string {
	text := fmt.Sprintf(" %d of %d nodes have started", m.snap.Online(), len(m.snap.Nodes))
	if open, all := m.snap.Connections(); open > 0 && open <= all {
		text += fmt.Sprintf(", and %d%% of their connections are open", 100*open/all)
	}

	return text + "."
}

func (m Model) footer() string {
	quit := "q stop the network"
	switch i := m.selectedIndex(); {
	case m.pager.isOpen():
		return faintStyle.Render(" ↑↓ scroll   esc back   " + quit)
	case m.snap == nil || m.snap.Starting:
		return faintStyle.Render(" ? help   " + quit)
	case i < 0:
		return faintStyle.Render(" ↑↓ select   f fault   ? help   w save   R restore   " + quit)
	}
	action := "stop "
	if m.node(m.selected).Stopped {
		action = "start "
	}

	others := "   ↑↓ select   f fault   ? help   " + quit
	name := truncate(m.selected, max(m.width-ansi.StringWidth(" s "+action+others), minNameWidth))

	return boldStyle.Render(" s "+action+name) + faintStyle.Render(others)
}

// question returns the lines of the open question, if there is one.
func (m Model) question() []string {
	if m.prompt != nil {
		return m.promptLines()
	}
	if m.asking {
		return m.wrapMessage(errorStyle, m.askText)
	}

	return nil
}

// layout has the number of rows of each part of the screen.
type layout struct {
	spaced     bool // blank lines between the parts
	validators int  // without the heading
	blocks     int  // without the heading; 0: no heading either
	events     int  // like blocks
	addresses  bool
	guide      bool // above the addresses
}

const (
	headerRows      = 3 // title and summary
	footerRows      = 1
	minAddressRows  = 3
	minSpacedHeight = 20 // from which there are blank lines
	minValidators   = 3  // shown before any block
	minBlocks       = 3  // shown before a long list of validators gets more rows
)

// layout distributes the rows: first to the summary, then to the validators and a few blocks,
// then to the addresses, and the rest to more blocks and to events. The guide of a new chain comes
// before most validators and blocks.
func (m Model) layout() layout {
	l := layout{spaced: m.height >= minSpacedHeight}
	rest := m.height - headerRows - footerRows - 1 // the heading of the validators
	if l.spaced {
		rest -= 3
	}
	addressRows := minAddressRows
	if m.snap != nil {
		rest -= len(m.alerts()) + len(m.tableNotes())
		addressRows = max(addressRows, len(m.addresses()))
	}
	participants := m.participants()
	blockRows := 1 + minBlocks // with the heading

	if m.needsGuide() {
		const fewestBlockRows = 2
		spare := rest - fewestBlockRows - min(participants, minValidators)
		guideRows := len(m.withGuide(m.addresses(), rest-fewestBlockRows-participants))

		if l.guide = guideRows <= spare; l.guide {
			addressRows, blockRows = guideRows, fewestBlockRows
		}
	}
	if l.guide || rest >= participants+blockRows+addressRows {
		l.addresses = true
		rest -= addressRows
	}

	l.validators = min(participants, max(rest-blockRows, min(rest, minValidators)))
	if rest -= l.validators + 1; rest > 0 {
		l.blocks = rest
	}

	const eventHeadingRows = 2 // with the blank line before it
	if events := min(len(m.past().events), l.blocks-v1alpha1.MaxWinners-eventHeadingRows); events > 0 {
		l.events = events
		l.blocks -= events + eventHeadingRows
	}

	return l
}

func (m Model) blocks(rows int) []string {
	lines := []string{headingStyle.Render("   LATEST BLOCKS") + m.revertNote()}
	list := m.past().blocks
	if len(list) == 0 {
		return append(lines, faintStyle.Render("   none yet"))
	}
	height, name := 0, 0
	for _, b := range list {
		height = max(height, len(fmt.Sprint(b.Height)))
		name = max(name, len(FormatWinner(b.Validator)))
	}

	const otherCells = len("       20000 records  76be8b52  59m ago  round 10")
	name = min(name, max(m.width-height-otherCells, minNameWidth))

	for _, b := range list[:min(rows, len(list))] {
		line := fmt.Sprintf("   %s  %s  %s  %s  %s",
			padLeft(fmt.Sprint(b.Height), height), boldStyle.Render(padRight(FormatWinner(b.Validator), name)),
			padRight(printable.Count(b.Records, "record"), len("20000 records")),
			faintStyle.Render(b.Hash[:min(8, len(b.Hash))]), relativeTime(m.blockAge(b.Time.Time)))
		if b.Round > 0 {
			line += "  " + warningStyle.Render(fmt.Sprintf("round %d", b.Round))
		}
		lines = append(lines, line)
	}
	return lines
}
