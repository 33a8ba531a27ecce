package main

import (
	"fmt"
	"slices"
	"strings"
)

const introduction = `<!-- Written by "make manifests" from the help in internal/cli. -->

# Command reference

This page contains the help of each command. [Use the commands](../cli.md) explains what they share.

- [posnet](#posnet) runs networks on your host, and uses any node that it can reach.
- [kubectl posnet](#kubectl-posnet) works with the networks in a cluster.

Both sections begin with a list of their commands. A command that is the same in both programs is described once, under
posnet. The flags that [select a cluster and a namespace](#kubectl-posnet) apply to all commands of kubectl posnet.
`

// page writes the reference.
type page struct {
	strings.Builder

	pluginFlags []entry             // of its root, which all its commands inherit
	shared      map[string]*command // by path: the commands of the plugin that are described under posnet
}

// render returns the page for the commands of both programs. Each list begins with the program itself.
func render(local, plugin []*command) string {
	p := &page{pluginFlags: plugin[0].flags, shared: map[string]*command{}}
	for _, c := range plugin {
		if slices.ContainsFunc(local, func(other *command) bool { return isSameCommand(c, other) }) {
			p.shared[c.path] = c
		}
	}

	p.WriteString(introduction)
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

	p.WriteString(textToMarkdown(c.text))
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
	for _, flag := range flags {
		fmt.Fprintf(p, "- `%s`: %s\n", flag.name, inline(flag.description))
	}
}

func without(entries, others []entry) []entry {
	return slices.DeleteFunc(slices.Clone(entries), func(e entry) bool { return slices.Contains(others, e) })
}
