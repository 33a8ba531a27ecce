package manual

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/cli/usage"
)

var (
	codeBlock = regexp.MustCompile("(?s)```.*?```")
	reference = regexp.MustCompile(`(?:\]\(|posnet manual )([\w./#-]+)[)"\n]`)
)

func printPage(name string) (string, error) {
	var out strings.Builder
	cmd := New()
	cmd.SetOut(&out)

	err := run(cmd, []string{name})
	return out.String(), err
}

// A reader who has only the program follows all references from the list of pages, and from the files of chart and samples.
func TestReferencesOpen(t *testing.T) {
	queue := []string{"README"}
	follow := func(text string) {
		for _, match := range reference.FindAllStringSubmatch(codeBlock.ReplaceAllString(text, ""), -1) {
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
		if err != nil || text == "" {
			t.Errorf("%s does not open: %v", queue[i], err)
		}
		follow(text)
	}

	if len(queue) < len(pageNames(nil, nil)) {
		t.Errorf("the references lead only to %v", queue)
	}
}

func TestUnknownPages(t *testing.T) {
	for _, name := range []string{"nothing", "api#nothing", "reference", "../go.mod", "/"} {
		if text, err := printPage(name); text != "" || usage.ExitCode(err) != 2 {
			t.Errorf("%s prints %.40q with the error %v", name, text, err)
		}
	}
}
