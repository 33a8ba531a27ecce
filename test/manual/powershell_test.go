package manual_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/manualtest"
)

// unixOnly has what fails in Windows PowerShell 5.1, with the reason.
var unixOnly = map[string]string{
	`^\w+=|^export `:             "variables have another syntax",
	`&&|\|\||\\$|\s<`:            "the operator does not exist",
	`'[^']*"[^']*'`:              "programs receive no double quotes",
	`\$\(|~/`:                    "this is expanded in another way",
	`\b(nc|grep|make|python3)\b`: "the program is missing",
}

// The first pages of students and teachers work in PowerShell, or have a block for it after the one for Unix.
func TestCommandsWorkInPowerShell(t *testing.T) {
	for _, page := range []string{"getting-started.md", "lab.md", "teach.md", "teach-staking.md"} {
		for _, block := range manualtest.Read(t, docsDir+page).All() {
			if block.Next != nil && block.Next.Language == "powershell" {
				continue
			}

			for _, command := range typedLines(block.Language, block.Code) {
				for pattern, reason := range unixOnly {
					if regexp.MustCompile(pattern).MatchString(command) {
						t.Errorf("%s: %s: in PowerShell, %s", page, command, reason)
					}
				}
			}
		}
	}
}

// typedLines returns the commands of a code block.
func typedLines(language, content string) (commands []string) {
	for line := range strings.SplitSeq(content, "\n") {
		command, hasPrompt := strings.CutPrefix(line, "$ ")
		if language == "sh" || language == "console" && hasPrompt {
			commands = append(commands, command)
		}
	}

	return commands
}
