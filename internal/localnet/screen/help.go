package screen

import (
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/watch"
)

// addresses lists the endpoints of the network. The table has the client API of each validator.
func (m Model) addresses() []string {
	var lines []string
	add := func(name, address string) { lines = append(lines, labeledRow(name, address)) }
	for i, n := range m.snap.Nodes {
		if i == 0 {
			add("web page", "http://"+advertisedNode(m.snap).API)
		}
		if n.Stopped {
			continue
		}
		if n.Console != "" {
			add("console", netcatCommand(n.Console))
		}
		if n.Metrics != "" {
			add("metrics", metricsURL(n))
		}
		if n.Pprof {
			add("profile", watch.PprofCommand(n.Metrics))
		}
	}
	return lines
}

func labeledRow(label, text string) string {
	return "   " + faintStyle.Render(padRight(label, 10)) + "  " + text
}

// advertisedNode returns the first node that runs, or else the first one.
func advertisedNode(s *watch.Snapshot) watch.Node {
	i := slices.IndexFunc(s.Nodes, func(n watch.Node) bool { return n.PID != 0 && !n.Stopped })

	return s.Nodes[max(i, 0)]
}

func netcatCommand(address string) string {
	host, port, _ := net.SplitHostPort(address) // the address of a listener
	return "nc " + host + " " + port
}

func metricsURL(n watch.Node) string { return "http://" + n.Metrics + "/metrics" }

func nodeEndpoints(n watch.Node) []string {
	list := []string{n.URL()}
	if n.Console != "" {
		list = append(list, netcatCommand(n.Console))
	}
	if n.Metrics != "" {
		list = append(list, metricsURL(n))
	}
	return list
}

// helpLines explains the screen. Four nodes fit into 80 by 24 characters without scrolling.
func (m Model) helpLines() []string {
	text := append(m.firstCommands(), "",
		"The bars show who was drawn first; "+markerStyle.Render("┃")+" marks the share expected by stake.",
		"CAN FAIL: whether the chain continues if this validator fails, too.",
		"↑ ↓ select a validator. s kills its process, or starts it again.",
		"f applies a fault, such as partition alice,bob --for 30s.",
		"w saves the accounts to a file. R starts a new chain with the saved accounts.",
		"m shows the latest messages in full.",
		"Saving the manifest changes the running network.", "")
	if m.snap != nil {
		width := 0
		for _, n := range m.snap.Nodes {
			width = max(width, ansi.StringWidth(n.Name))
		}
		for _, n := range m.snap.Nodes {
			parts := append(nodeEndpoints(n), processText(n))
			if n.Program != "" {
				parts = append(parts, "runs "+printable.Escape(n.Program))
			}
			text = append(text, boldStyle.Render(padRight(n.Name, width))+"  "+strings.Join(parts, "  "))
		}
	}
	logsCommand := admin.LinesFor(filepath.Dir(m.dir), m.network).Command("logs")
	text = append(text, "", "Chain, keys and logs are in "+m.dir+". "+logsCommand+" prints the logs.")

	var lines []string
	for _, line := range text {
		for _, part := range m.wrap(line) {
			lines = append(lines, " "+part)
		}
	}
	return lines
}

// firstCommands lists commands to begin with.
func (m Model) firstCommands() []string {
	const heading = "Run in another terminal:"
	if m.snap == nil || len(m.snap.Nodes) == 0 {
		return []string{heading, m.program + " status"}
	}

	lines := []string{heading, m.program + " status" + urlFlag(m.snap)}
	accounts := devAccounts(m.snap)
	if accounts != "" && hasFaucet(&m.snap.Manifest.Spec) { // without accounts, this is the first step of a payment
		lines = append(lines, m.mintStep().command)
	}

	steps := m.paymentSteps()
	for _, s := range steps {
		lines = append(lines, s.command)
	}
	if len(steps) > 0 && !m.rule.commitsOneRecord {
		lines = append(lines, "A single record waits here. In a third terminal, run "+m.program+" mine"+m.snap.Flags)
	}

	if accounts != "" {
		lines = append(lines, "The "+accounts+".")
	}
	return lines
}

func devAccounts(s *watch.Snapshot) string {
	dev := s.Manifest.Spec.Ledger.DevAccounts
	switch {
	case dev == nil:
		return ""
	case s.Origin != nil:
		return "accounts keep their tokens " + describeOrigin(s.Origin) + "; the keys of the dev accounts are public"
	case s.Status.Height > 0 && dev.Count == 1: // blocks may have moved the tokens
		return fmt.Sprintf("account dev0 started with %d tokens; its key is public", dev.Balance)
	case s.Status.Height > 0:
		return fmt.Sprintf("accounts dev0 to dev%d started with %d tokens each; their keys are public", dev.Count-1, dev.Balance)
	case dev.Count == 1:
		return fmt.Sprintf("account dev0 has %d tokens; its key is public", dev.Balance)
	}
	return fmt.Sprintf("accounts dev0 to dev%d have %d tokens each; their keys are public", dev.Count-1, dev.Balance)
}

func processText(n watch.Node) string {
	switch {
	case n.Stopped:
		return "stopped"
	case n.PID == 0:
		return "restarting"
	}
	return fmt.Sprintf("process %d", n.PID)
}
