package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/manualtest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// code matches the parts of the prose that are shown verbatim or not at all.
var code = regexp.MustCompile("(?s)`[^`]*`|<!--.*?-->")

func TestPageOfTheRealProgram(t *testing.T) {
	suitetest.DependOnSources(t)
	t.Chdir("../..")

	const setting = "setting-of-this-host"
	for _, name := range []string{"POSNET_DIR", "POSNET_URL", "KUBECONFIG"} {
		t.Setenv(name, setting)
	}

	out := t.TempDir()
	if err := generate(t.Context(), out); err != nil {
		t.Fatal(err)
	}
	data, err := os.ReadFile(filepath.Join(out, pageFile))
	if err != nil {
		t.Fatal(err)
	}
	text := string(data)

	for part, want := range map[string]int{
		setting: 0,

		"\n### posnet key new\n":               1,
		"\n### kubectl posnet key new\n":       0,
		"`kubectl posnet key new`.":            1,
		"\n### posnet status\n":                1,
		"\n### kubectl posnet status\n":        1,
		"- [`send`](#posnet-send)":             2,
		"- [`status`](#kubectl-posnet-status)": 1,
		"- `--kubeconfig string`":              1,
		"- an ed25519 public key":              1,
	} {
		if got := strings.Count(text, part); got != want {
			t.Errorf("the page has %q %d times, want %d", part, got, want)
		}
	}

	for line := range strings.Lines(code.ReplaceAllString(manualtest.Parse(t, "the page", text).Prose(), "")) {
		if strings.Contains(line, "--") {
			t.Errorf("the site would show two hyphens as a dash: %s", line)
		}
	}
}

const sendHelp = `Send tokens.

Usage:
  PROGRAM send [flags]

Examples:
  # pay
  PROGRAM send --to dev1

Flags:
  -h, --help        help for send
      --to string   account that receives the tokens; unlike
                    --from, it needs no key
`

func parseSend(t *testing.T, program, help string) []*command {
	t.Helper()

	c := &command{program: program, path: "send"}
	if err := c.parseHelp(strings.ReplaceAll(help, "PROGRAM", program)); err != nil {
		t.Fatal(err)
	}

	return []*command{{program: program, text: strings.ToUpper(program)}, c}
}

func TestSharedCommandListsTheFlagsOfBothPrograms(t *testing.T) {
	local := parseSend(t, localName, sendHelp+"      --url string  address of a node\n")
	plugin := parseSend(t, pluginName, sendHelp+"\nGlobal Flags:\n  -y, --yes   do not ask\n")

	want := strings.ReplaceAll(`
### posnet send

Also available as 'kubectl posnet send'.

'''text
posnet send [flags]
'''

Send tokens.

**Examples**

'''sh
# pay
posnet send --to dev1
'''

**Flags**

- '--to string': account that receives the tokens; unlike '--from', it needs no key

**Flags only for posnet**

- '--url string': address of a node

**Flags only for kubectl posnet**

- '-y, --yes': do not ask

## kubectl posnet
`, "'", "`")

	if got := render(local, plugin); !strings.Contains(got, want) {
		t.Errorf("got\n%s\nwant it to contain\n%s", got, want)
	}
}

func TestCommonFlagIsDescribedOnlyWhereItDiffers(t *testing.T) {
	local := parseSend(t, localName, sendHelp+"      --dir string  its own meaning\n")
	for i := range minSharing {
		other := parseSend(t, localName, sendHelp+"      --dir string  the usual meaning\n")[1]
		other.path = strings.Repeat("x", i+1)
		local = append(local, other)
	}

	got := render(local, []*command{{program: pluginName}})
	for part, want := range map[string]int{"its own meaning": 1, "the usual meaning": 0, "(#common-flags): `--dir`": minSharing} {
		if count := strings.Count(got, part); count != want {
			t.Errorf("the page has %q %d times, want %d:\n%s", part, count, want, got)
		}
	}
}

func TestDifferentCommandsAreNotShared(t *testing.T) {
	for _, part := range []string{"Send tokens.", "[flags]", "--to dev1"} {
		plugin := parseSend(t, pluginName, strings.Replace(sendHelp, part, part+" NETWORK", 1))

		if got := render(parseSend(t, localName, sendHelp), plugin); !strings.Contains(got, part+" NETWORK") {
			t.Errorf("the page lacks the plugin's form of %q:\n%s", part, got)
		}
	}
}

func TestUnknownHelpIsRejected(t *testing.T) {
	for _, help := range []string{"Send tokens.\n", sendHelp + "\nAliases:\n  send, pay\n", sendHelp + "  and so on\n"} {
		if err := new(command).parseHelp(help); err == nil {
			t.Errorf("got no error for\n%s", help)
		}
	}
}

func TestTextToMarkdown(t *testing.T) {
	for text, want := range map[string]string{
		"One\ntwo.\n\nThree.":                  "One two.\n\nThree.",
		"Run \"posnet\ninit\" with -f or --a.": "Run `posnet init` with `-f` or `--a`.",
		"no-quorum, or - for input":            "no-quorum, or - for input",
		"<b> *x* [y] $1":                       `\<b\> \*x\* \[y\] \$1`,
		"Set $POSNET_URL.":                     "Set `$POSNET_URL`.",
		`See "posnet manual cli".`:             "See [`posnet manual cli`](../cli.md).",
		"It is:\n  - a\n    b\n  - c\nEnd.":    "It is:\n\n- a b\n- c\n\nEnd.",
		"Codes:\n  0  <ok>\n  1  no\n\nEnd.":   "Codes:\n\n```text\n0  <ok>\n1  no\n```\n\nEnd.",
	} {
		if got := strings.TrimSpace(textToMarkdown(text)); got != want {
			t.Errorf("for %q, got %q, want %q", text, got, want)
		}
	}
}

func TestFormsOfAnAccountStandOnce(t *testing.T) {
	local := parseSend(t, localName, strings.Replace(sendHelp, "\nUsage:", "\nACCOUNT can be:\n  - a label\n\nUsage:", 1))

	got := render(local, []*command{{program: pluginName}})
	before, after, _ := strings.Cut(got, "### posnet send")
	if !strings.Contains(before, "- a label") || strings.Contains(after, "- a label") || !strings.Contains(after, "](#accounts)") {
		t.Errorf("the command does not link to the forms:\n%s", got)
	}
}
