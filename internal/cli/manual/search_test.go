package manual

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"github.com/posnet/posnet/internal/basics/markdown"
)

// resultLine matches the command of a match, which has no parent in these tests.
var resultLine = regexp.MustCompile(`(?m)^manual "?([^"\n]+)"?\n    (.+)$`)

func isSearchResult(text string) bool { return strings.HasPrefix(text, "manual ") }

func TestSearchSelectsAndOrders(t *testing.T) {
	var sections []section
	for page, text := range map[string]string{
		"guide": "# Guide\nAn upgrade of a GROUP or UPLINK takes [time](lost-disk.md).\n" +
			"## Limits\nSend up to ten, or up to 20 with `--host`.\n" +
			"## Back up a lost disk\nIt drains, after pruning and a `proposeTimeout`.\n" +
			"## posnet up\nA disk is\nlost.\n" +
			"## Limits\n```sh\n# Bookmarks\n```\n",
		"guide.zh-CN": "# 指南\n运行 up 之后，验证\n者开始投票。\n",
	} {
		for _, part := range markdown.Parts(text) {
			sections = append(sections, section{Part: part, page: page})
		}
	}

	for request, want := range map[string][]string{
		"up":        {"posnet-up", "back-up-a-lost-disk", "limits"},
		"lost disk": {"back-up-a-lost-disk", "posnet-up"},
		"DRAIN":     {"back-up-a-lost-disk"},
		"bookmark":  {"limits-1"},
		"--host":    {"limits"},
		"验证者":       {"指南"},
		"up drain":  {"back-up-a-lost-disk"},
		"bookmarks": {"limits-1"},
		"upgrades":  {"guide"},
		"prune":     {"back-up-a-lost-disk"},
		"timeout":   {"back-up-a-lost-disk"},
		"propose":   {"back-up-a-lost-disk"},
		"grade":     nil,
		"u.":        nil,
	} {
		var got []string
		for _, m := range search(sections, strings.Fields(request)) {
			got = append(got, m.Anchor)
		}

		if !slices.Equal(got, want) {
			t.Errorf("%s finds %q, want %q", request, got, want)
		}
	}
}

// Looking for each word of a pasted text in each section takes many seconds.
func TestSearchEndsAtMissingWord(t *testing.T) {
	s := section{Part: markdown.Parts("# Guide\nAn upgrade takes time.\n")[0]}
	var unusable term

	if _, ok := matchSection(s, []term{newTerm("upgrade"), newTerm("disk"), unusable}); ok {
		t.Error("the section matches without one of the words")
	}
}

// The results fit on a small terminal, and the command of each prints a text with the word.
func TestResultsLeadToTheWord(t *testing.T) {
	for word, wanted := range map[string]string{
		"bookmark": "build#", "python": "python-client", "up": "reference/commands#posnet-up", "验证者": "teach.zh-CN",
		"smart contracts": "overview",
	} {
		out, err := printPage(word)
		if err != nil || !strings.Contains(out, wanted) || strings.Count(out, "\n") >= 24 {
			t.Errorf("%s prints\n%s\nwith the error %v, want one screen with %s", word, out, err, wanted)
		}

		for _, result := range resultLine.FindAllStringSubmatch(out, -1) {
			text, err := printPage(result[1])
			if err != nil || isSearchResult(text) || !strings.Contains(strings.ToLower(text), word) {
				t.Errorf("%s leads to %s, which prints %.40q with the error %v", word, result[1], text, err)
			}
			if excerpt := result[2]; ansi.StringWidth(excerpt) > 76 {
				t.Errorf("the excerpt %q is too wide", excerpt)
			}
		}
	}
}

func TestAllSearchesTheNameOfAPage(t *testing.T) {
	out, err := printPage("--all", "staking")

	if results := resultLine.FindAllString(out, -1); err != nil || len(results) <= shownMatches {
		t.Errorf("got %d results and the error %v, want more than %d", len(results), err, shownMatches)
	}
}

func TestWholeWordsComeFirst(t *testing.T) {
	const page = "## Fields\nSet `windowBlocks` and `proposeTimeout`, then lower `windowBlocks` and `proposeTimeout`.\n" +
		"## Forms\nA window ends after timeouts. The next window has longer timeouts.\n" +
		"## Whole\nWindows has a timeout.\n"

	var sections []section
	for _, part := range markdown.Parts(page) {
		sections = append(sections, section{Part: part})
	}

	for _, request := range []string{"windows", "TIMEOUT", "Windows timeout"} {
		matches := search(sections, strings.Fields(request))
		if len(matches) != len(sections) || matches[0].Anchor != "whole" {
			t.Errorf("%s finds %v, want all sections, and the one with the whole word first", request, matches)
		}
	}
}
