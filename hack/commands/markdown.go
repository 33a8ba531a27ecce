package main

import (
	"regexp"
	"strings"
)

var (
	// literal matches what the help means verbatim: a quoted text, a flag or a variable. Outside
	// of a code span, the site would also turn the hyphens of a flag into a dash.
	literal = regexp.MustCompile(`"[^"]+"|\B--?[a-z][-a-z0-9]*(?:=\w+)?|\$?\bPOSNET_\w+`)
	// markup matches the characters that Markdown could interpret. GitHub reads text between dollar signs as math.
	markup = regexp.MustCompile("[\\\\`*_<>\\[\\]|~$&#]")

	// block matches the next list item, indented table or paragraph of a help text.
	block = regexp.MustCompile(`(?m)^  - .+(?:\n    .+)*\n?|(?:^[ \t].+\n?)+|(?:^\S.*\n?)+`)
)

// textToMarkdown converts the description of a command.
func textToMarkdown(text string) string {
	var out strings.Builder
	followsItem := false
	for _, lines := range block.FindAllString(text, -1) {
		item, isItem := strings.CutPrefix(lines, "  - ")
		if !isItem || !followsItem {
			out.WriteString("\n")
		}
		followsItem = isItem

		switch {
		case isItem:
			out.WriteString("- " + inline(item) + "\n")
		case lines[0] == ' ' || lines[0] == '\t':
			out.WriteString(codeBlock("text", lines))
		default:
			out.WriteString(inline(strings.TrimPrefix(lines, "#### ")) + "\n") // Cobra's help for completions has headings
		}
	}

	return out.String()
}

// inline converts plain text to one line of Markdown.
func inline(text string) string {
	text = strings.Join(strings.Fields(text), " ")
	literals := literal.FindAllString(text, -1)

	var out strings.Builder
	for i, plain := range literal.Split(text, -1) {
		out.WriteString(markup.ReplaceAllString(plain, `\$0`))
		if i < len(literals) {
			out.WriteString(literalToMarkdown(literals[i]))
		}
	}

	return out.String()
}

func literalToMarkdown(text string) string {
	text = strings.Trim(text, `"`)
	if page, isPage := strings.CutPrefix(text, "posnet manual "); isPage {
		return "[`" + text + "`](../" + page + ".md)"
	}
	return "`" + text + "`"
}

// codeBlock removes the indentation that the help gives to all lines.
func codeBlock(language, lines string) string {
	lines = strings.TrimRight(lines, "\n")
	indent := lines[:len(lines)-len(strings.TrimLeft(lines, " \t"))]

	return "```" + language + strings.ReplaceAll("\n"+lines, "\n"+indent, "\n") + "\n```\n"
}
