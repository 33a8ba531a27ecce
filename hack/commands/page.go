package main

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// introduction has apostrophes for the backquotes of Markdown.
const introduction = `<!-- Written by "make manifests" from the help in internal/cli. -->

# Command reference

This page contains the help of each command. [Use the commands](../cli.md) explains what they share.

- [posnet](#posnet) runs networks on your host, and uses any node that it can reach.
- [kubectl posnet](#kubectl-posnet) works with the networks in a cluster.

Both sections begin with a list of their commands. A command that is the same in both programs is described once, under
posnet. The flags that [select a cluster and a namespace](#kubectl-posnet) apply to all commands of kubectl posnet.

## Common flags

Most commands share these flags. A command describes one of them again only if it gives it a meaning of its own.

- '--url': the address of a node, as HOST:PORT or a URL. Without it, posnet [selects a node](../cli.md#selecting-a-node).
- '--dir': the directory in which local networks are stored, by default './.posnet'.
- '--network': the name or id of a network. You need it only if there are several. The command fails if its node belongs to another network.
- '-o', '--output': the format of the result, 'json' or 'yaml'.
`

// commonFlags are those that the introduction describes.
var commonFlags = []string{"--url string", "--dir string", "--network string", "-o, --output string"}

// minSharing commands must describe a flag in the same words for that to count as its common meaning.
const minSharing = 5

// accountForms matches the paragraph that each command with an account has in its help.
var accountForms = regexp.MustCompile(`(?m)^ACCOUNT can be:\n(?:  - .+\n?)+`)

// page writes the reference.
type page struct {
	strings.Builder

	pluginFlags []entry             // of its root, which all its commands inherit
	shared      map[string]*command // by path: the commands of the plugin that are described under posnet
	flagUses    map[entry]int       // the number of commands that have a flag with this description
}

// render returns the page for the commands of both programs. Each list begins with the program itself.
func render(local, plugin []*command) string {
	p := &page{pluginFlags: plugin[0].flags, shared: map[string]*command{}, flagUses: map[entry]int{}}
	for _, c := range plugin {
		if slices.ContainsFunc(local, func(other *command) bool { return isSameCommand(c, other) }) {
			p.shared[c.path] = c
		}
	}

	var forms string
	for _, c := range slices.Concat(local, plugin) {
		forms = cmp.Or(forms, accountForms.FindString(c.text))
		for _, flag := range c.flags {
			p.flagUses[flag]++
		}
	}

	p.WriteString(strings.ReplaceAll(introduction, "'", "`"))
	p.WriteString("\n## Accounts\n" + textToMarkdown(forms))
	for _, c := range local {
		p.writeCommand(c)
	}
	for _, c := range plugin {
		if p.shared[c.path] == nil {
			p.writeCommand(c)
		}
	}

	return p.String()
}

// isSameCommand reports whether two commands differ only in the name of their program, and in their flags.
func isSameCommand(a, b *command) bool {
	names := strings.NewReplacer(pluginName, localName, executableName(pluginName), localName)
	describe := func(c *command) string { return names.Replace(fmt.Sprintln(c.text, c.usage, c.examples, c.groups)) }

	return a.path == b.path && describe(a) == describe(b)
}

func (p *page) writeCommand(c *command) {
	level := "###"
	if c.path == "" {
		level = "##"
	}
	fmt.Fprintf(p, "\n%s %s\n", level, c.name())

	twin := p.shared[c.path]
	if twin != nil {
		fmt.Fprintf(p, "\nAlso available as `%s`.\n", twin.name())
	}
	if len(c.groups) == 0 { // otherwise, the usage only states that a subcommand follows
		p.WriteString("\n" + codeBlock("text", c.usage))
	}

	p.writeText(c.text)
	p.writeSubcommands(c)
	if c.examples != "" {
		p.WriteString("\n**Examples**\n\n" + codeBlock("sh", c.examples))
	}

	flags := p.ownFlags(c)
	if twin == nil {
		p.writeFlags("Flags", flags)
		return
	}

	twinFlags := p.ownFlags(twin)
	onlyLocal := without(flags, twinFlags)
	p.writeFlags("Flags", without(flags, onlyLocal))
	p.writeFlags("Flags only for "+localName, onlyLocal)
	p.writeFlags("Flags only for "+pluginName, without(twinFlags, flags))
}

func (p *page) writeText(text string) {
	for i, part := range accountForms.Split(text, -1) {
		if i > 0 {
			p.WriteString("\nACCOUNT can have [any of these forms](#accounts).\n")
		}
		p.WriteString(textToMarkdown(part))
	}
}

func (p *page) writeSubcommands(c *command) {
	for _, g := range c.groups {
		fmt.Fprintf(p, "\n**%s**\n\n", g.title[:1]+strings.ToLower(g.title[1:])) // Cobra capitalizes each word

		for _, sub := range g.entries {
			target := command{program: c.program, path: c.pathOf(sub)}
			if p.shared[target.path] != nil {
				target.program = localName
			}

			anchor := strings.ReplaceAll(target.name(), " ", "-")
			fmt.Fprintf(p, "- [`%s`](#%s): %s\n", sub.name, anchor, inline(sub.description))
		}
	}
}

// ownFlags returns the flags of a command, without those that the introduction covers.
func (p *page) ownFlags(c *command) []entry {
	flags := slices.DeleteFunc(slices.Clone(c.flags), func(flag entry) bool { return flag.name == "-h, --help" })
	if c.program == pluginName && c.path != "" {
		return without(flags, p.pluginFlags)
	}
	return flags
}

func (p *page) writeFlags(title string, flags []entry) {
	if len(flags) == 0 {
		return
	}

	fmt.Fprintf(p, "\n**%s**\n\n", title)

	var common []string
	for _, flag := range flags {
		if slices.Contains(commonFlags, flag.name) && p.flagUses[flag] >= minSharing {
			common = append(common, "`"+strings.TrimSuffix(flag.name, " string")+"`")
			continue
		}
		fmt.Fprintf(p, "- `%s`: %s\n", flag.name, inline(flag.description))
	}

	if len(common) > 0 {
		fmt.Fprintf(p, "- [common](#common-flags): %s\n", strings.Join(common, ", "))
	}
}

func without(entries, others []entry) []entry {
	return slices.DeleteFunc(slices.Clone(entries), func(e entry) bool { return slices.Contains(others, e) })
}
