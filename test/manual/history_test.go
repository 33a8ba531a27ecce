package manual_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/basics/release"
)

// releasesPage lists all releases, with the steps and limits of the earlier ones.
const releasesPage = docsDir + "reference/releases.md"

// historyPages may name any release.
var historyPages = []string{
	repositoryDir + "CHANGELOG.md",
	docsDir + "upgrading.md",
	releasesPage,
	docsDir + "reference/posnetwork.md", // a field states the oldest node that supports it
}

var (
	// dottedNumber matches a version, and also a whole IP address, so that no part of one counts as a version.
	dottedNumber = regexp.MustCompile(`\d+(?:\.\d+){2,}`)

	// historyPhrase matches the names of the releases without a number, and reports of past runs.
	historyPhrase = regexp.MustCompile(`(?i)\b(?:` + strings.Join([]string{
		`(?:first|second|third) release`,
		`\d+ of \d+ runs`,
		`in each of \w+ runs`,
		`in (?:\d+|one|two|three) measurements?`,
		`measured on a busy host`,
	}, "|") + `)\b`)
)

// historyMentions returns the releases and past runs that a page names. The current version may appear in code, such as
// the name of a file. In prose, it would date a statement, as in "nodes before VERSION".
func historyMentions(page string, versions []string) []string {
	prose := codeSpan.ReplaceAllString(codeBlock.ReplaceAllString(page, " "), " ")
	mentions := historyPhrase.FindAllString(prose, -1)

	for _, number := range dottedNumber.FindAllString(page, -1) {
		if number != release.Version && slices.Contains(versions, number) {
			mentions = append(mentions, number)
		}
	}
	if slices.Contains(dottedNumber.FindAllString(prose, -1), release.Version) {
		mentions = append(mentions, release.Version)
	}

	return mentions
}

// TestPagesDescribeToday checks that guides name no earlier release and no past run. TestCommitHashes covers commits.
func TestPagesDescribeToday(t *testing.T) {
	versions := dottedNumber.FindAllString(readText(t, releasesPage), -1)
	if !slices.Contains(versions, release.Version) {
		t.Fatalf("%s lacks the release %s", releasesPage, release.Version)
	}

	for _, page := range repositoryFiles(t, ".md") {
		if slices.Contains(historyPages, page) {
			continue
		}

		text := strings.Join(strings.Fields(readText(t, page)), " ")
		if mentions := historyMentions(text, versions); len(mentions) > 0 {
			t.Errorf("%s names %q: describe the present, and move the limits of old nodes to %s", page, mentions, releasesPage)
		}
	}
}

func TestHistoryMentions(t *testing.T) {
	for text, want := range map[string]int{
		"a node of release 0.2.0 forgets its fault.": 1,
		"```sh\ndocker pull example:v0.2.0\n```":     1,
		"Nodes before " + release.Version + " exit.": 1,
		"The second release resets the Service.":     1,
		"It passes 20 of 20 runs.":                   1,

		"Install `example-" + release.Version + ".tgz`.": 0,
		"Listen on 10.0.2.0 or 0.0.0.0.":                 0,
		"CometBFT v1.0.1 is built with Go 1.26.8.":       0,
		"These are medians of 7 runs.":                   0,
	} {
		if got := historyMentions(text, []string{"0.2.0", release.Version}); len(got) != want {
			t.Errorf("%q has the mentions %q, want %d", text, got, want)
		}
	}
}
