package screen

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/charmbracelet/x/ansi"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/basics/shell"
	"github.com/posnet/posnet/internal/localnet/watch"
	"github.com/posnet/posnet/node/blockbuilder"
	"github.com/posnet/posnet/node/genesis"
)

// The guide shows how to use a new chain: the next commands, the accounts and the address for clients. It outlasts the first
// block, because some networks make one at once, and because it has several commands. At either limit, the blocks get its rows.
const (
	guideBlocks  = 100 // its last command mines so many
	guideRecords = 10
)

func (m Model) needsGuide() bool {
	if m.snap == nil || len(m.snap.Nodes) == 0 {
		return false
	}
	isNew := m.snap.Status.Height < guideBlocks && m.snap.Head.Totals.Records < guideRecords

	return isNew && m.snap.Status.Phase == v1alpha1.PhaseRunning
}

const programName = "posnet"

// advisedProgram returns the first word of the advised commands. In a clone or an unpacked archive, the shell finds the
// program only by the path that started it, such as bin/posnet.
func advisedProgram(startedAs string, isInPath bool) string {
	isPosnet := strings.TrimSuffix(filepath.Base(startedAs), ".exe") == programName // other programs can show the screen, too
	if isInPath || !isPosnet {
		return programName
	}
	return shell.Words(startedAs)
}

// step is a command line that the screen advises.
type step struct{ command, purpose string }

func (m Model) guideCommands() []string {
	var steps []step
	if m.rule.commitsOneRecord { // otherwise, a payment would time out
		steps = m.paymentSteps()
	}
	steps = append(steps, step{fmt.Sprint(m.program, " mine ", guideBlocks, m.snap.Flags), "draw winners"})

	width := 0
	for _, s := range steps {
		width = max(width, ansi.StringWidth(s.command))
	}

	const indent = "   "
	lines := []string{headingStyle.Render(indent+"TRY NEXT") + faintStyle.Render(" in a second terminal, in the same directory")}
	for _, s := range steps {
		line := indent + commandStyle.Render(padRight(s.command, width)) + faintStyle.Render("  # "+s.purpose)
		if ansi.StringWidth(line) <= m.width {
			lines = append(lines, line)
			continue
		}

		for part := range strings.SplitSeq(ansi.Hardwrap(s.command, max(m.width-len(indent), 1), true), "\n") {
			lines = append(lines, indent+commandStyle.Render(part))
		}
	}

	return lines
}

// withGuide puts the guide before the rows of the addresses. A blank row follows its commands if the result still fits into room.
func (m Model) withGuide(addresses []string, room int) []string {
	commands := m.guideCommands()
	access := []string{labeledRow("accounts", describeFunds(m.snap)), labeledRow("client API", advertisedNode(m.snap).URL())}

	if len(commands)+len(access)+len(addresses) < room {
		commands = append(commands, "")
	}
	return slices.Concat(commands, access, addresses)
}

func describeOrigin(o *genesis.Origin) string {
	return fmt.Sprintf("from a snapshot of network %s at height %d", printable.Line(o.Name, maxOriginBytes), o.Height)
}

// maxOriginBytes limits the name of a network that a file has supplied.
const maxOriginBytes = 64

func describeFunds(s *watch.Snapshot) string {
	spec := &s.Manifest.Spec

	switch dev := spec.Ledger.DevAccounts; {
	case s.Origin != nil:
		return describeOrigin(s.Origin)
	case dev != nil && dev.Count == 1:
		return fmt.Sprintf("dev0 starts with %s tokens", formatStake(dev.Balance))
	case dev != nil:
		return fmt.Sprintf("dev0 to dev%d start with %s tokens each", dev.Count-1, formatStake(dev.Balance))
	case hasFaucet(spec):
		return "get their tokens from the faucet"
	}
	return "no development accounts, and no faucet"
}

func hasFaucet(spec *v1alpha1.PosNetworkSpec) bool { return ptr.Deref(spec.Faucet.Enabled, false) }

// The tokens that the advised commands move, if the manifest allows so many.
const (
	advisedMint     = 100
	advisedTransfer = 50
)

// paymentSteps returns the shortest way to a transfer, if there is one. The key of dev0 is known on every network.
func (m Model) paymentSteps() []step {
	switch spec := &m.snap.Manifest.Spec; {
	case spec.Ledger.DevAccounts != nil:
		return []step{m.sendStep(spec.Ledger.DevAccounts.Balance)}
	case hasFaucet(spec):
		return []step{m.mintStep(), m.sendStep(spec.Faucet.MaxAmount)}
	}
	return nil
}

func (m Model) mintStep() step {
	amount := min(advisedMint, m.snap.Manifest.Spec.Faucet.MaxAmount)

	return step{fmt.Sprint(m.program, " mint dev0 ", amount, urlFlag(m.snap)), "get tokens"}
}

func (m Model) sendStep(balance int64) step {
	return step{fmt.Sprint(m.program, " send --from dev0 --to dev1 ", min(advisedTransfer, balance), urlFlag(m.snap)), "send tokens"}
}

// urlFlag returns the end of a command line that reaches the network from any directory.
func urlFlag(s *watch.Snapshot) string {
	address := advertisedNode(s).Address
	if "ws://"+address+"/ws" == client.DefaultURL && s.Flags == "" {
		return ""
	}
	return " --url " + address
}

// builderRule caches what the advice needs to know about a rule, because compiling it for each frame would be slow.
type builderRule struct {
	text             string
	commitsOneRecord bool // within maxAdvisedWait
}

// maxAdvisedWait is how long an advised payment may wait for its block.
const maxAdvisedWait = 10 * time.Second

func newBuilderRule(text string) builderRule {
	rule, err := blockbuilder.Compile(text)
	if err != nil {
		return builderRule{text: text}
	}

	isDue, err := rule.Eval(blockbuilder.Inputs{Size: 1, Bytes: 1, Age: maxAdvisedWait, Idle: maxAdvisedWait, Height: 1})
	return builderRule{text: text, commitsOneRecord: err == nil && isDue}
}
