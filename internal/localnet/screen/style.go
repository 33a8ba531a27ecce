package screen

import (
	"fmt"
	"regexp"
	"time"

	"charm.land/lipgloss/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/posnet/posnet/api/v1alpha1"
)

// These are the 16 colors that the theme of the terminal defines, for light and dark backgrounds.
var (
	boldStyle    = lipgloss.NewStyle().Bold(true)
	faintStyle   = lipgloss.NewStyle().Faint(true)
	headingStyle = lipgloss.NewStyle().Faint(true).Bold(true)
	okStyle      = lipgloss.NewStyle().Foreground(lipgloss.Green)
	warningStyle = lipgloss.NewStyle().Foreground(lipgloss.Yellow)
	errorStyle   = lipgloss.NewStyle().Foreground(lipgloss.Red).Bold(true)
	barStyle     = lipgloss.NewStyle().Foreground(lipgloss.Cyan)
	commandStyle = lipgloss.NewStyle().Foreground(lipgloss.Cyan).Bold(true)
	markerStyle  = lipgloss.NewStyle().Foreground(lipgloss.Magenta).Bold(true)
)

func phaseStyle(p v1alpha1.Phase) lipgloss.Style {
	switch p {
	case v1alpha1.PhaseRunning:
		return okStyle.Bold(true)
	case v1alpha1.PhaseHalted, v1alpha1.PhaseDiverged:
		return errorStyle
	}
	return warningStyle.Bold(true)
}

func truncate(line string, width int) string { return ansi.Truncate(line, max(width, 0), "…") }

func padRight(text string, width int) string {
	text = truncate(text, width)
	return text + spaces(width-ansi.StringWidth(text))
}

func padLeft(text string, width int) string {
	text = truncate(text, width)
	return spaces(width-ansi.StringWidth(text)) + text
}

func spaces(n int) string { return fmt.Sprintf("%*s", max(n, 0), "") }

// percent formats a share with a fixed width, such as " 5.9%".
func percent(share float64) string { return fmt.Sprintf("%5.1f%%", 100*share) }

// formatNumber abbreviates numbers of more than seven digits, such as 12.3M.
func formatNumber(n int64) string {
	const plainBelow = 10_000_000
	if n < plainBelow {
		return fmt.Sprint(n)
	}
	v := float64(n)
	for _, unit := range []string{"k", "M", "G", "T", "P"} {
		v /= 1000
		if v < 1000 || unit == "P" {
			return fmt.Sprintf("%.1f%s", v, unit)
		}
	}
	return ""
}

// formatStake is like formatNumber with separators, such as 8,435,450.
func formatStake(n int64) string { return groupNumbers(formatNumber(n)) }

var longNumber = regexp.MustCompile(`\d{4,}`)

// groupNumbers separates the thousands of each integer in a text.
func groupNumbers(text string) string {
	return longNumber.ReplaceAllStringFunc(text, func(digits string) string {
		for i := len(digits) - 3; i > 0; i -= 3 {
			digits = digits[:i] + "," + digits[i:]
		}
		return digits
	})
}

// relativeTime formats the time since an event, such as "5m ago".
func relativeTime(d time.Duration) string {
	switch {
	case d < time.Second:
		return "now"
	case d < time.Minute:
		return fmt.Sprintf("%ds ago", int(d.Seconds()))
	case d < time.Hour:
		return fmt.Sprintf("%dm ago", int(d.Minutes()))
	}
	return fmt.Sprintf("%dh ago", int(d.Hours()))
}
