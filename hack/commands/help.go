package main

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
)

var (
	// sectionTitle matches a line such as "Flags:". The content of a section is indented.
	sectionTitle = regexp.MustCompile(`(?m)^(\S.*):\n`)
	// helpHint matches the last line in the help of a command with subcommands.
	helpHint = regexp.MustCompile(`(?m)^Use ".*" for more information about a command\.$`)

	flagLine       = regexp.MustCompile(`^(?:  | {6})((?:-\w, )?--\S+(?: \S+)?) {2,}(.+)$`)
	subcommandLine = regexp.MustCompile(`^  ([a-z][a-z-]*) +(.+)$`)
)

// continuationIndent is deeper than the beginning of any flag, so a line with it continues a description.
const continuationIndent = "        "

// command is what the help reports about a command.
type command struct {
	program string // localName or pluginName
	path    string // such as "key new"; empty for the program itself

	text     string
	usage    string
	examples string
	flags    []entry // with those that it inherits
	groups   []group // of its subcommands
}

type group struct {
	title   string
	entries []entry
}

// entry is a flag or a subcommand.
type entry struct{ name, description string }

func (c *command) name() string { return strings.TrimSpace(c.program + " " + c.path) }

func (c *command) pathOf(sub entry) string { return strings.TrimSpace(c.path + " " + sub.name) }

// parseHelp reads the output of --help. It fails for an unknown layout, so that the page cannot silently lose a part.
func (c *command) parseHelp(help string) error {
	start := strings.LastIndex(help, "\nUsage:\n")
	if start < 0 {
		return errors.New(`there is no section "Usage"`)
	}
	c.text = strings.TrimSpace(help[:start])

	sections := helpHint.ReplaceAllString(help[start:], "")
	contents := sectionTitle.Split(sections, -1)[1:]
	for i, title := range sectionTitle.FindAllStringSubmatch(sections, -1) {
		if err := c.parseSection(title[1], strings.TrimRight(contents[i], "\n")); err != nil {
			return fmt.Errorf("section %q: %w", title[1], err)
		}
	}

	return nil
}

func (c *command) parseSection(title, content string) error {
	switch title {
	case "Usage":
		c.usage = content
		return nil
	case "Examples", "To begin":
		c.examples = content
		return nil
	case "Flags", "Global Flags":
		flags, err := parseEntries(flagLine, content)
		c.flags = append(c.flags, flags...)
		return err
	}

	subcommands, err := parseEntries(subcommandLine, content)
	c.groups = append(c.groups, group{title: title, entries: subcommands})
	return err
}

func parseEntries(firstLine *regexp.Regexp, content string) ([]entry, error) {
	var entries []entry
	for line := range strings.SplitSeq(content, "\n") {
		if len(entries) > 0 && strings.HasPrefix(line, continuationIndent) {
			entries[len(entries)-1].description += " " + strings.TrimSpace(line)
			continue
		}

		match := firstLine.FindStringSubmatch(line)
		if match == nil {
			return nil, fmt.Errorf("cannot read the line %q: extend hack/commands", line)
		}
		entries = append(entries, entry{name: match[1], description: match[2]})
	}

	return entries, nil
}
