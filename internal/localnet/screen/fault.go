package screen

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/control/livefault"
	"github.com/posnet/posnet/internal/localnet/logs"
	"github.com/posnet/posnet/internal/nettest/testfault"
)

// maxPromptBytes limits what the user can type or paste.
const maxPromptBytes = 300

// faultControl is an optional part of Control. The context ends with the network.
type faultControl interface {
	Faults() (context.Context, livefault.Target)
}

// faultPrompt reads the arguments of posnet fault, and asks before lasting harm. It is immutable.
type faultPrompt struct {
	control faultControl
	network string
	text    string
	harm    string // of the fault in text, which the user has entered; empty: the user still types
}

// handleKey returns the next prompt; nil: it is closed.
func (p faultPrompt) handleKey(key tea.KeyPressMsg) (*faultPrompt, tea.Cmd) {
	switch name := key.String(); {
	case p.harm != "" && strings.EqualFold(name, "y"):
		return nil, p.submit
	case p.harm != "", name == "esc", name == "enter" && strings.TrimSpace(p.text) == "":
		return nil, nil
	case name == "enter":
		return nil, p.submit
	case name == "backspace":
		runes := []rune(p.text)
		p.text = string(runes[:max(len(runes)-1, 0)])
	case len(p.text) < maxPromptBytes:
		p.text += printable.Line(key.Text, maxPromptBytes)
	}
	return &p, nil
}

// submit returns the prompt again if it has to ask, or a warning. The network reports a success by itself.
func (p faultPrompt) submit() tea.Msg {
	harm, err := p.apply()

	switch {
	case err != nil:
		return logs.Warning{Node: p.network, Time: time.Now(), Error: true, Text: err.Error()}
	case harm != "":
		p.harm = harm
		return &p
	}
	return nil
}

// apply changes nothing if it returns a harm to which the user has not agreed.
func (p faultPrompt) apply() (harm string, err error) {
	ctx, target := p.control.Faults()
	if verb, faults, _ := strings.Cut(strings.TrimSpace(p.text), " "); verb == "clear" {
		return "", target.Clear(ctx, livefault.Selection(faults))
	}

	fault, duration, err := splitDuration(p.text)
	if err != nil {
		return "", err
	}
	if harm, err := target.Check(ctx, fault); err != nil || harm != p.harm {
		return harm, err
	}

	_, err = target.Add(ctx, fault, duration)
	return "", err
}

// splitDuration removes --for and its value from a line.
func splitDuration(line string) (fault string, d time.Duration, err error) {
	words := strings.Fields(strings.Replace(line, "--for=", "--for ", 1))
	i := slices.Index(words, "--for")
	if i < 0 {
		return line, livefault.DefaultDuration, nil
	}

	value := strings.Join(words[i+1:min(i+2, len(words))], "")
	if d, err = time.ParseDuration(value); err != nil {
		return "", 0, fmt.Errorf("--for %q is invalid: must be a duration such as 30s", value)
	}
	return strings.Join(slices.Delete(words, i, i+2), " "), d, livefault.CheckDuration(d)
}

func (m Model) promptLines() []string {
	if m.prompt.harm != "" {
		return m.wrapMessage(errorStyle, m.prompt.harm+". Continue? [y/N]")
	}

	hint := strings.Join(testfault.Fields(), " ") + " clear"
	kind, _, _ := strings.Cut(m.prompt.text, " ")
	if kind == "clear" {
		hint = "clear [FAULT], as in clear delay 200ms dave, or clear delay"
	}
	for _, k := range testfault.Commands() {
		if k.Field == kind {
			hint = fmt.Sprintf("%s %s [--for 1m], as in %s %s", k.Field, k.Command.Arguments, k.Field, k.Command.Example)
		}
	}

	lines := append(m.wrapMessage(faintStyle, hint), m.wrapMessage(boldStyle, "posnet fault "+m.prompt.text+"█")...)

	return lines[max(len(lines)-max(m.height, 1), 0):]
}
