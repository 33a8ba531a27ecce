package manualtest

import (
	"regexp"
	"strings"
)

// Block is a fenced block of code.
type Block struct {
	Language string
	Code     string // whole lines
	Intro    string // the prose since the previous block
	Next     *Block // nil for the last block before a heading

	offset int // of Code in its page
}

var (
	fileAtEnd   = regexp.MustCompile("`(\\S+\\.\\w+)`:\n\n$")
	vectorAtEnd = regexp.MustCompile(`<!-- vector: (\w+) -->\n+$`)
)

// File returns the file that the sentence before the block ends with, as in "Save this as `pay.go`:". It is empty if there is none.
func (b Block) File() string { return b.nameInIntro(fileAtEnd) }

// Vector returns the name of a test vector, which follows a comment such as <!-- vector: mint -->. It is empty for other blocks.
func (b Block) Vector() string { return b.nameInIntro(vectorAtEnd) }

func (b Block) nameInIntro(pattern *regexp.Regexp) string {
	if match := pattern.FindStringSubmatch(b.Intro); match != nil {
		return match[1]
	}
	return ""
}

// Output returns what the commands of an sh block print: the text block that follows it, or its version for PowerShell.
func (b Block) Output() (output string, isShown bool) {
	next := b.Next
	if next != nil && next.Language == "powershell" {
		next = next.Next
	}

	if next == nil || next.Language != "text" {
		return "", false
	}
	return next.Code, true
}

// Transcript returns the commands of a console block. Each follows the prompt "$ ", and precedes its output.
func (b Block) Transcript() (commands []Command) {
	for line := range strings.Lines(b.Code) {
		if typed, hasPrompt := strings.CutPrefix(line, "$ "); hasPrompt {
			commands = append(commands, Command{Line: strings.TrimSuffix(typed, "\n")})
		} else if len(commands) > 0 {
			commands[len(commands)-1].Shown += line
		}
	}

	return commands
}
