// Package manualtest reads the code blocks of the manual, so that tests can run what a reader would copy.
//
// Each search of a Page fails the test if nothing matches. Otherwise, an edit of the manual could leave a test with nothing to check.
package manualtest

import (
	"os"
	"slices"
	"strings"
	"testing"
)

const fence = "```"

// Page is a Markdown text.
type Page struct {
	Text string

	t      testing.TB
	name   string // for messages
	blocks []Block
	tail   string // the text after the last block
}

// Read reads the page at a path.
func Read(t testing.TB, path string) *Page {
	t.Helper()

	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return Parse(t, path, string(text))
}

// Parse is like Read, for a page that the test has cut, joined or changed.
func Parse(t testing.TB, name, text string) *Page {
	t.Helper()

	p := &Page{Text: text, t: t, name: name}
	var open *Block
	var start, next int // the offsets of the prose or code that is being read, and of the next line

	for line := range strings.Lines(text) {
		offset := next
		next += len(line)

		language, isFence := strings.CutPrefix(strings.TrimSpace(line), fence)
		if !isFence {
			continue
		}

		if open == nil {
			open = &Block{Language: language, Intro: text[start:offset], offset: next}
		} else {
			open.Code = text[start:offset]
			p.blocks, open = append(p.blocks, *open), nil
		}
		start = next
	}
	if open != nil {
		t.Fatalf("%s ends within a code block", name)
	}

	p.tail = text[start:]
	linkSections(p.blocks)
	return p
}

func linkSections(blocks []Block) {
	for i := 1; i < len(blocks); i++ {
		if followsHeading := strings.Contains("\n"+blocks[i].Intro, "\n#"); !followsHeading {
			blocks[i-1].Next = &blocks[i]
		}
	}
}

// Split separates the prose from the blocks. It is for checks of every page, so it accepts one without blocks.
func (p *Page) Split() (prose string, blocks []Block) {
	var text strings.Builder
	for _, b := range p.blocks {
		text.WriteString(b.Intro + "\n")
	}

	return text.String() + p.tail, p.blocks
}

// Prose returns the text without its blocks.
func (p *Page) Prose() string {
	prose, _ := p.Split()
	return prose
}

// All returns all blocks.
func (p *Page) All() []Block {
	p.t.Helper()
	return p.Select("code block", func(Block) bool { return true })
}

// Blocks returns the blocks of a language whose code begins with a prefix, which may be empty.
func (p *Page) Blocks(language, prefix string) []Block {
	p.t.Helper()

	return p.Select(strings.TrimSpace(language+" block "+prefix), func(b Block) bool {
		return b.Language == language && strings.HasPrefix(b.Code, prefix)
	})
}

// First returns the first of Blocks.
func (p *Page) First(language, prefix string) Block {
	p.t.Helper()
	return p.Blocks(language, prefix)[0]
}

// Select returns the blocks that match. what describes them in the message of a failure.
func (p *Page) Select(what string, matches func(Block) bool) []Block {
	p.t.Helper()
	return atLeastOne(p, what, slices.DeleteFunc(slices.Clone(p.blocks), func(b Block) bool { return !matches(b) }))
}

// Files returns the blocks of a language that have a File.
func (p *Page) Files(language string) []Block {
	p.t.Helper()
	return p.Select(language+" block after the name of a file", func(b Block) bool { return b.Language == language && b.File() != "" })
}

// Rewrite returns the text with new code in each block of a language. It calls code in the order of the page.
func (p *Page) Rewrite(language string, code func(Block) string) string {
	p.t.Helper()

	var text strings.Builder
	var copied int
	for _, b := range p.Blocks(language, "") {
		text.WriteString(p.Text[copied:b.offset] + code(b))
		copied = b.offset + len(b.Code)
	}

	return text.String() + p.Text[copied:]
}

func atLeastOne[T any](p *Page, what string, found []T) []T {
	p.t.Helper()

	if len(found) == 0 {
		p.t.Fatalf("%s has no %s", p.name, what)
	}
	return found
}
