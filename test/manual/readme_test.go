package manual_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/config/samples"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/testkits/manualtest"
)

const readme = repositoryDir + "README.md"

// manifestStart tells a whole manifest from a part of one.
const manifestStart = "apiVersion: "

var (
	// contentsLine matches a heading or a page in the index of the manual. The site makes its navigation of them.
	contentsLine = regexp.MustCompile(`(?m)^(?:## |- \[.+?\]\(([^)]+)\))`)
	columnGap    = regexp.MustCompile(`  +`)
)

// TestContents checks that the index lists each page once, and that its translation has the same groups and pages.
func TestContents(t *testing.T) {
	pages := repositoryFiles(t, ".md")
	listed := words(contentsLine, readText(t, docsDir+"README.md"))

	for _, path := range pages {
		page, isInManual := strings.CutPrefix(path, docsDir)
		if !isInManual || page == "README.md" || strings.HasSuffix(page, ".zh-CN.md") {
			continue
		}
		if i := slices.Index(listed, page); i < 0 || slices.Contains(listed[i+1:], page) {
			t.Errorf("docs/README.md must list %s once", page)
		}
	}

	for i, page := range listed {
		if translation := strings.Replace(page, ".md", ".zh-CN.md", 1); slices.Contains(pages, docsDir+translation) {
			listed[i] = translation
		}
	}
	if got := words(contentsLine, readText(t, docsDir+"README.zh-CN.md")); !slices.Equal(got, listed) {
		t.Errorf("docs/README.zh-CN.md lists\n%q\nwant\n%q", got, listed)
	}
}

// splitReadme cuts the README at the heading of the first section that starts the sample classroom.
func splitReadme(t *testing.T) (firstNetworks, classroom *manualtest.Page) {
	t.Helper()

	text := readText(t, readme)
	before, _, ok := strings.Cut(text, "posnet up --sample classroom")
	if !ok {
		t.Fatal("the README does not start the sample classroom")
	}

	start := strings.LastIndex(before, "\n#")

	return manualtest.Parse(t, readme, text[:start]), manualtest.Parse(t, readme, text[start:])
}

// TestReadmeCommands runs the commands before the dialogues in their order, with the files that the README shows.
func TestReadmeCommands(t *testing.T) {
	t.Parallel()

	page, _ := splitReadme(t)
	s := &shell{t: t, program: buildPosnet(t), dir: t.TempDir()}
	defer s.stopNetwork()

	if err := os.CopyFS(filepath.Join(s.dir, "config", "samples"), samples.Files); err != nil {
		t.Fatal(err)
	}
	for _, example := range page.Blocks("yaml", manifestStart) {
		s.saveTest(example.Code)
	}

	// A reader tries the first commands on the README's own network, too.
	commands := page.PosnetCommands()
	up, send, simulations := commands[0], commands[1], commands[2:]
	for _, c := range []manualtest.Command{up, send, {Line: "up -f alpha.yaml"}, send} {
		checkOutput(t, c, s.execute(c.Line))
	}
	s.stopNetwork()

	if len(simulations) < 2 {
		t.Fatal("the README lacks a test or an experiment")
	}
	for _, c := range simulations {
		s.expectLines(c.Line, c.Shown)
	}
}

// TestReadmeManifest checks that the manifest is valid, and that the status is one of this network, with the columns
// of the CRD.
func TestReadmeManifest(t *testing.T) {
	page := manualtest.Read(t, readme)
	header, values, _ := strings.Cut(page.First("text", "NAME ").Code, "\n") // as kubectl get prints them

	network, err := manifest.Read("README.md", strings.NewReader(page.First("yaml", manifestStart).Code))
	if err != nil {
		t.Fatal(err)
	}

	columns, row := columnGap.Split(header, -1), strings.Fields(values)
	if want := printerColumns(t); !slices.Equal(columns, want) || len(row) != len(want) {
		t.Fatalf("the status has the columns %q and the values %q, but kubectl prints %q", columns, row, want)
	}

	count := strconv.Itoa(len(network.Spec.Validators))
	for column, want := range map[string]string{"NAME": network.Name, "READY": count, "VALIDATORS": count} {
		if got := row[slices.Index(columns, column)]; got != want {
			t.Errorf("%s is %s, but %s in the manifest", column, got, want)
		}
	}
}

// printerColumns returns the header of kubectl get posnet.
func printerColumns(t *testing.T) []string {
	t.Helper()

	var crd struct {
		Spec struct {
			Versions []struct {
				AdditionalPrinterColumns []struct {
					Name     string
					Priority int
				}
			}
		}
	}
	if err := yaml.Unmarshal([]byte(readText(t, repositoryDir+"config/crd/bases/posnet.dev_posnetworks.yaml")), &crd); err != nil {
		t.Fatal(err)
	}

	columns := []string{"NAME"}
	for _, column := range crd.Spec.Versions[0].AdditionalPrinterColumns {
		if column.Priority == 0 { // the others need -o wide
			columns = append(columns, strings.ToUpper(column.Name))
		}
	}

	return columns
}
