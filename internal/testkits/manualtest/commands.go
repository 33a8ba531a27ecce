package manualtest

import (
	"regexp"
	"strings"
	"testing"
)

// Command is what a reader types, with its output.
type Command struct {
	Line  string
	Shown string // empty if the page omits the output
}

// Example is an sh block with its output.
type Example struct{ Script, Shown string }

// Examples returns the sh blocks that begin with a prefix, and have an Output.
func (p *Page) Examples(prefix string) (examples []Example) {
	p.t.Helper()

	for _, b := range p.Blocks("sh", prefix) {
		if output, isShown := b.Output(); isShown {
			examples = append(examples, Example{Script: b.Code, Shown: output})
		}
	}

	return atLeastOne(p, "sh block with its output", examples)
}

var posnetPrompt = regexp.MustCompile(`^\$ (?:bin/)?posnet `)

// posnetLine matches a line that runs posnet, and its arguments without a comment.
var posnetLine = regexp.MustCompile(`(?m)^(?:make posnet && )?(?:bin/)?posnet (.+?)(?:\s+#.*)?$`)

// PosnetCommands returns the commands that run posnet, without the program's name. The output of an sh block belongs to the last of them.
// It omits a console block that begins with another command, because that may need a second program.
func (p *Page) PosnetCommands() (commands []Command) {
	p.t.Helper()

	for _, b := range p.blocks {
		switch {
		case b.Language == "console" && posnetPrompt.MatchString(b.Code):
			for _, c := range b.Transcript() {
				if match := posnetLine.FindStringSubmatch(c.Line); match != nil {
					commands = append(commands, Command{Line: match[1], Shown: c.Shown})
				}
			}

		case b.Language == "sh" && posnetLine.MatchString(b.Code):
			for _, match := range posnetLine.FindAllStringSubmatch(b.Code, -1) {
				commands = append(commands, Command{Line: match[1]})
			}
			commands[len(commands)-1].Shown, _ = b.Output()
		}
	}

	return atLeastOne(p, "posnet command", commands)
}

var (
	quotedText = regexp.MustCompile(`'[^']*'|"[^"]*"`)
	shellWord  = regexp.MustCompile(`(?:` + quotedText.String() + `|[^\s'"])+`)
)

// Words splits a command line as sh does, with single and double quotes anywhere in a word. It expands nothing, and knows no backslash.
func Words(t testing.TB, line string) []string {
	t.Helper()

	if strings.ContainsAny(quotedText.ReplaceAllString(line, ""), `'"`) {
		t.Fatalf("a quote is not closed in %s", line)
	}

	words := shellWord.FindAllString(line, -1)
	for i, word := range words {
		words[i] = quotedText.ReplaceAllStringFunc(word, func(quoted string) string { return quoted[1 : len(quoted)-1] })
	}

	return words
}
