package screen

import (
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/manifest/topology"
)

// The columns of the table.
const (
	columnName = iota // with a mark in the first three characters
	columnRegion
	columnCanFail
	columnStake
	columnDelegated
	columnExpected
	columnBar
	columnDrawn
	columnWins
	columnMissed
	columnHeight
	columnAddress
	columnCount
)

// row has the cells of a participant. The cell of the bar is empty, unless there is a text instead.
type row struct {
	cells [columnCount]string
	bar   bar
}

// bar is a value, and the value at which there is a mark.
type bar struct{ value, mark float64 }

const (
	minBarWidth  = 14 // that of its heading; other columns are hidden to reach it
	maxBarWidth  = 60
	minNameWidth = 11 // to which long names are truncated
	columnGap    = 2

	// minPenaltyBarWidth leaves room for "jailed" after a short name, so that the word hides no column.
	minPenaltyBarWidth = 11
)

// columnWidths returns the widths of the columns; 0: the column is hidden. The bar gets the rest of the
// width, and columns are hidden until it is wide enough.
func columnWidths(rows []row, width, minBar int) (widths [columnCount]int) {
	rest := width + columnGap - 1 // the last column has no gap but a margin
	for i := range widths {
		for _, r := range rows {
			if i != columnBar {
				widths[i] = max(widths[i], ansi.StringWidth(r.cells[i]))
			}
		}
		if widths[i] > 0 || i == columnBar {
			rest -= widths[i] + columnGap
		}
	}
	optional := []int{
		columnMissed, columnWins, columnAddress, columnHeight,
		columnExpected, columnRegion, columnDelegated, columnStake, columnCanFail,
	}
	for _, i := range optional {
		if rest < minBar && widths[i] > 0 {
			rest += widths[i] + columnGap
			widths[i] = 0
		}
	}
	if rest < minBar {
		name := max(widths[columnName]+rest-minBar, minNameWidth)
		rest += widths[columnName] - name
		widths[columnName] = name
	}
	widths[columnBar] = max(min(rest, maxBarWidth), 1)
	return widths
}

func (m Model) table(count int) []string {
	head := row{cells: [columnCount]string{
		"   VALIDATOR", "", "CAN FAIL", "STAKE", "", "EXPECTED", "SHARE OF DRAWS",
		"DRAWN", "WINS", "MISSED", "HEIGHT", "CLIENT API",
	}}
	if m.snap.Manifest.Spec.Staking != nil {
		head.cells[columnDelegated] = "DELEGATED"
	}
	if topology.HasRegions(&m.snap.Manifest.Spec) {
		head.cells[columnRegion] = "REGION"
	}

	rows := []row{head}
	for _, v := range m.snap.Status.ValidatorStatuses {
		rows = append(rows, m.validator(v))
	}
	if m.hasOtherParticipants() {
		rows = append(rows, m.otherParticipants())
	}

	minBar := minBarWidth
	if slices.ContainsFunc(m.snap.Status.ValidatorStatuses, isPunished) {
		minBar = minPenaltyBarWidth
	}

	widths, scale := columnWidths(rows, m.width, minBar), 0.0
	for _, r := range rows {
		scale = max(scale, r.bar.value, r.bar.mark)
	}
	if widths[columnBar] < len(head.cells[columnBar]) {
		head.cells[columnBar] = "SHARE"
	}
	lines := []string{headingStyle.Render(head.render(widths, scale))}
	for i := m.scroll; i < min(m.scroll+count, len(rows)-1); i++ {
		lines = append(lines, rows[1+i].render(widths, scale))
	}
	return lines
}

// render joins the cells of the visible columns. A bar of the scale has the full width.
func (r row) render(widths [columnCount]int, scale float64) string {
	if r.cells[columnBar] == "" {
		r.cells[columnBar] = renderBar(r.bar, scale, widths[columnBar])
	}
	var visible []string
	for i, cell := range r.cells {
		switch i {
		case columnName, columnRegion, columnCanFail, columnBar, columnAddress:
			cell = padRight(cell, widths[i])
		default:
			cell = padLeft(cell, widths[i])
		}
		if widths[i] > 0 {
			visible = append(visible, cell)
		}
	}
	return strings.Join(visible, spaces(columnGap))
}

// isLastProposer reports whether all other validators that are present are too new for the draw.
func (m Model) isLastProposer(v v1alpha1.ValidatorStatus) bool {
	isLeft := func(other v1alpha1.ValidatorStatus) bool {
		return conditions.IsPresent(other) && other.Name != v.Name
	}

	return converge.Liveness(&m.snap.Status, isLeft).LacksProposer()
}

func (m Model) validator(v v1alpha1.ValidatorStatus) row {
	mark, canFail := okStyle.Render("●"), "yes"
	switch {
	case m.node(v.Name).Stopped:
		mark, canFail = errorStyle.Render("○"), "stopped"
	case !v.Online:
		mark, canFail = errorStyle.Render("○"), "offline"
	case v.Absence != "":
		mark, canFail = errorStyle.Render("○"), strings.ToLower(string(v.Absence))
	case isPunished(v) && v.EffectiveStake == 0: // it does not vote
		canFail = "-"
	case v.EffectiveStake > m.snap.Status.FaultMargin, m.isLastProposer(v): // the chain would stop
		canFail = "no"
	}

	penalty := ""
	if isPunished(v) {
		mark = errorStyle.Render("✕")
		penalty = " " + errorStyle.Render(strings.ToLower(string(v.Staking.State)))
	}

	name, height := " "+mark+" "+v.Name+penalty, fmt.Sprint(v.Height)
	if program := m.node(v.Name).Program; program != "" {
		name += faintStyle.Render(" (" + printable.Escape(filepath.Base(program)) + ")")
	}
	if v.Name == m.selected {
		name = markerStyle.Render("▸") + name[1:]
	}
	if v.FullNode {
		return row{cells: [columnCount]string{
			name, v.Region, canFail, "", "", "", faintStyle.Render("full node"), "", "", "", height, v.Address,
		}}
	}

	delegated := ""
	if v.Staking.State != "" {
		delegated = formatStake(v.Staking.DelegatedStake)
	}

	b := bar{value: m.snap.Drawn[v.Name], mark: m.snap.Shares[v.Name].Expected}

	return row{[columnCount]string{
		name, v.Region, canFail, formatStake(displayedStake(v)), delegated, percent(b.mark), "",
		percent(b.value), fmt.Sprint(v.Won), m.missed(v.Name), height, v.Address,
	}, b}
}

func isPunished(v v1alpha1.ValidatorStatus) bool {
	return v.Staking.State == v1alpha1.ValidatorJailed || v.Staking.State == v1alpha1.ValidatorBanned
}

// missed returns how often a validator was drawn and another one won the block.
func (m Model) missed(name string) string {
	if p := m.snap.Polled; p != nil && p.Validators != nil {
		for _, v := range p.Validators.Validators {
			if v.Name == name {
				return fmt.Sprint(v.Missed)
			}
		}
	}

	return "-"
}

// otherParticipants returns the row for guests or former validators.
func (m Model) otherParticipants() row {
	s, name, number := m.snap.Others, "former", ""
	if console := m.snap.Manifest.Spec.Console; console.Enabled && console.Guests {
		name, number = "guests", fmt.Sprintf("(%d)", m.snap.Head.Guests)
	}

	b := bar{mark: s.Expected}
	if len(m.snap.Drawn) > 0 {
		b.value = 1
	}
	for _, share := range m.snap.Drawn {
		b.value = max(0, b.value-share)
	}

	return row{[columnCount]string{
		" " + faintStyle.Render("◆") + " " + name, "", "", number, "", percent(b.mark), "",
		percent(b.value), fmt.Sprint(s.Wins),
	}, b}
}

// displayedStake returns the effective stake, or the future stake of a validator that is joining.
func displayedStake(v v1alpha1.ValidatorStatus) int64 {
	if v.EffectiveStake == 0 && !isPunished(v) {
		return v.Stake
	}
	return v.EffectiveStake
}

// renderBar draws a bar. The value scale has the full width.
func renderBar(b bar, scale float64, width int) string {
	if scale == 0 {
		return faintStyle.Render(strings.Repeat("─", width))
	}
	cell := func(share float64) int { return int(math.Round(share / scale * float64(width))) }
	value, expected := cell(b.value), min(max(cell(b.mark)-1, 0), width-1)
	cells := func(from, to int) string {
		filled := max(min(value, to)-from, 0)
		return barStyle.Render(strings.Repeat("━", filled)) + faintStyle.Render(strings.Repeat("─", to-from-filled))
	}
	return cells(0, expected) + markerStyle.Render("┃") + cells(expected+1, width)
}
