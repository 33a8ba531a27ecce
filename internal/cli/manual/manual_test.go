package manual

import (
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/testkits/manualtest"
)

var reference = regexp.MustCompile(`(?:\]\(|posnet manual )([\w./#-]+)[)"\n]`)

func printPage(args ...string) (string, error) {
	var out strings.Builder
	cmd := New()
	cmd.SetOut(&out)
	cmd.SetErr(io.Discard)
	cmd.SetArgs(args)
	cmd.SilenceUsage = true

	err := cmd.Execute()
	return out.String(), err
}

// A reader who has only the program follows all references from the list of pages, and from the files of chart and samples.
func TestReferencesOpen(t *testing.T) {
	queue := []string{"README"}
	follow := func(text string) {
		for _, match := range reference.FindAllStringSubmatch(manualtest.Parse(t, "a page", text).Prose(), -1) {
			if !slices.Contains(queue, match[1]) {
				queue = append(queue, match[1])
			}
		}
	}

	for _, file := range []string{"charts/posnet/files/alerts.yaml", "charts/posnet/values.yaml", "config/samples/span.yaml"} {
		text, err := os.ReadFile("../../../" + file)
		if err != nil {
			t.Fatal(err)
		}
		follow(string(text))
	}

	for i := 0; i < len(queue); i++ {
		text, err := printPage(queue[i])
		if err != nil || text == "" || isSearchResult(text) {
			t.Errorf("%s does not open: %v", queue[i], err)
		}
		follow(text)
	}

	if len(queue) < len(pageNames(nil, nil)) {
		t.Errorf("the references lead only to %v", queue)
	}
}

func TestUnknownPages(t *testing.T) {
	for _, name := range []string{"zzz", "api#nothing", "zzz#errors", "cli#limits", "../go.mod", "bookmark zzz", "(.*", "\xff", "--all"} {
		if text, err := printPage(name); text != "" || usage.ExitCode(err) != 2 {
			t.Errorf("%s prints %.40q with the error %v", name, text, err)
		}
	}
}

// Scripts and printed advice name these pages.
func TestReleasedPagesOpen(t *testing.T) {
	const pages = `README README.zh-CN accounts agree agree.zh-CN alerts api architecture break build change-rule cli
		cluster-experiments commands compose.yaml deploy-app experiments getting-started glossary go-client hosts install install-posnet
		javascript-client lab lab.zh-CN lab2 lab2.zh-CN labels limits local-networks metrics network-tests node nodes-by-hand objects
		operator overview own-node page performance platforms posnetwork possnapshot postest protocol protocol-staking pruning
		python-client reference/commands regions releases repair reset rules snapshots staking status teach teach-staking
		teach-staking.zh-CN teach.zh-CN test-in-go test-in-javascript test-in-python test-rules test-your-app troubleshooting upgrading
		verify`

	for _, name := range strings.Fields(pages) {
		if text, err := printPage(name); err != nil || isSearchResult(text) {
			t.Errorf("%s prints %.40q with the error %v, want the page", name, text, err)
		}
	}
}
