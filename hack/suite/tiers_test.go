package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// tieredTests write a line for each run to the file runs.
const tieredTests = `package a

import (
	"fmt"
	"os"
	"testing"

	"github.com/posnet/posnet/example/suitetest"
	"pgregory.net/rapid"
)

func record(t *testing.T, value any) {
	file, _ := os.OpenFile("runs", os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	fmt.Fprintln(file, t.Name(), value)
	file.Close()
}

func TestSlowNot(t *testing.T) { t.Parallel(); record(t, "once") }
func TestSlow(t *testing.T)    { t.Parallel(); suitetest.FullOnly(t, "slow"); record(t, "once") }
func TestLong(t *testing.T)    { t.Parallel(); suitetest.Long(t); record(t, suitetest.ByTier(t, "small", "large")) }
func TestSize(t *testing.T)    { t.Parallel(); record(t, suitetest.ByTier(t, "small", "large")) }
func TestSeed(t *testing.T)    { t.Parallel(); record(t, suitetest.Seed(t)) }
func TestRapid(t *testing.T)   { rapid.Check(t, func(*rapid.T) {}); record(t, os.Getenv("RAPID_SEED")) }

func TestCases(t *testing.T) {
	t.Run("slow", func(t *testing.T) { suitetest.FullOnly(t, "slow"); record(t, "once") })
}
`

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func writeFile(t *testing.T, path, text string) {
	t.Helper()
	check(t, os.MkdirAll(filepath.Dir(path), 0o700))
	check(t, os.WriteFile(path, []byte(text), 0o700))
}

func goOutput(t *testing.T, dir string, args ...string) string {
	t.Helper()

	cmd := job{dir: dir}.goCommand(t.Context(), args...)
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	check(t, err)
	return string(out)
}

func TestSecondTierRunsWhatTheFirstHasLeft(t *testing.T) {
	const example = module + "example"

	dir := t.TempDir()
	for _, name := range []string{"go.mod", "go.sum"} {
		text, err := os.ReadFile(filepath.Join(root, name))
		check(t, err)
		check(t, os.WriteFile(filepath.Join(dir, name), text, 0o600))
	}
	goOutput(t, dir, "mod", "edit", "-module", example)
	check(t, os.CopyFS(filepath.Join(dir, "suitetest"), os.DirFS(root+"/internal/testkits/suitetest")))
	check(t, os.WriteFile(filepath.Join(dir, "a_test.go"), []byte(tieredTests), 0o600))
	t.Chdir(dir)

	both := tiers{first: []string{example}}
	deferred, err := runSuite(t.Context(), t.Output(), both.firstSuite().withSeed("2"))
	check(t, err)

	_, err = runSuite(t.Context(), t.Output(), both.secondSuite(deferred).withSeed("3"))
	check(t, err)

	// The merge check adds the long tests to the first tier.
	_, err = runSuite(t.Context(), t.Output(), both.firstSuite().withFlags(selectAll, "-skip=Slow|Size|Seed|Rapid"))
	check(t, err)

	runs, err := os.ReadFile("runs")
	check(t, err)
	got := slices.Sorted(strings.SplitSeq(strings.TrimSpace(string(runs)), "\n"))
	want := []string{
		"TestCases/slow once", "TestLong large", "TestLong small", "TestRapid 2", "TestRapid 3", "TestSeed 2", "TestSeed 3",
		"TestSize large", "TestSize small", "TestSlow once", "TestSlowNot once",
	}
	if !slices.Equal(got, want) {
		t.Errorf("the runs are %q, want %q", got, want)
	}
}

func TestEveryPackageIsInOneTier(t *testing.T) {
	t.Chdir(root)

	both, err := listTiers(t.Context())
	check(t, err)
	got := slices.Concat(both.first, both.second)

	var want []string
	for name := range strings.Lines(goOutput(t, ".", "list", "-test", "./...")) {
		if path, isTest := strings.CutSuffix(name, ".test\n"); isTest {
			want = append(want, path)
		}
	}

	slices.Sort(got)
	slices.Sort(want)
	if len(want) == 0 || !slices.Equal(got, want) {
		t.Errorf("the tiers have %q, but go test has %q", got, want)
	}
}

func TestNamedPackageKeepsItsPosition(t *testing.T) {
	t.Chdir(root)

	packages, err := listTested(t.Context(), []string{"./test/page", "./test/...", "./internal/localnet", "./test/manual"})
	check(t, err)
	got := sortIntoTiers(packages).second

	first, last := []string{module + "test/page"}, []string{module + "internal/localnet", module + "test/manual"}
	if len(got) < 4 || !slices.Equal(got[:1], first) || !slices.Equal(got[len(got)-2:], last) {
		t.Errorf("the order is %q, want %q first and %q last", got, first, last)
	}
}

// contents returns the packages and the other builds of some parts.
func contents(t *testing.T, both tiers, parts ...string) (names []string) {
	for _, name := range parts {
		selected, err := both.of(name)
		check(t, err)

		names = slices.Concat(names, selected.first, selected.second)
		for _, j := range selected.otherBuilds {
			names = append(names, j.label()+j.dir+" "+j.packages[0])
		}
	}
	return slices.Sorted(slices.Values(names))
}

func TestPartsHaveEachTestOnce(t *testing.T) {
	t.Chdir(root)
	both, err := listTiers(t.Context())
	check(t, err)

	want := contents(t, both, "")
	for _, parts := range [][]string{secondTierPartNames(), {simulatorsName, restName}} {
		if got := contents(t, both, parts...); !slices.Equal(got, want) {
			t.Errorf("the parts %q have %q, want %q", parts, got, want)
		}
	}

	if _, err := both.of("simulator"); err == nil || !strings.Contains(err.Error(), simulatorsName) {
		t.Errorf("an unknown part gives %v, want an error that lists the parts", err)
	}
}

func TestOnlyUsersOfTheAPIServerWaitForIt(t *testing.T) {
	t.Chdir(root)
	both, err := listTiers(t.Context())
	check(t, err)

	const format = `{{range .Deps}}{{if eq . "` + module + `internal/testkits/kubetest"}}{{$.ImportPath}}{{end}}{{end}}`
	users := strings.Fields(goOutput(t, ".", append([]string{"list", "-test", "-f", format}, both.first...)...))

	waits := false
	for _, j := range slices.Concat(both.firstSuite().stages...) {
		waits = waits || len(j.setup) > 0
		for _, path := range j.packages {
			if isUser := slices.Contains(users, path+".test"); isUser != waits {
				t.Errorf("%s: uses the API server: %v, waits for it: %v; import kubetest in one of its tests", path, isUser, waits)
			}
		}
	}
}

// With another version of one library, all packages that import it are compiled twice. A replacement does not help,
// because the build cache knows a module by the version that is required.
func TestToolsShareTheBuildCache(t *testing.T) {
	versions := func(dir string, args ...string) map[string]string {
		const format = `{{with .Module}}{{.Path}} {{.Version}}{{end}}`

		found := map[string]string{}
		for line := range strings.Lines(goOutput(t, dir, append([]string{"list", "-deps", "-f", format}, args...)...)) {
			path, version, _ := strings.Cut(strings.TrimSpace(line), " ")
			found[path] = version
		}
		return found
	}

	product := versions(root, "./cmd/...")
	for dir, tool := range map[string]map[string]string{
		"hack/tools":      versions(root, "-modfile=hack/tools/go.mod", "sigs.k8s.io/controller-tools/cmd/controller-gen"),
		"hack/compat":     versions(root+"/hack/compat", "."),
		"test/gitops":     versions(root+"/test/gitops", "-test", "."),
		"test/prometheus": versions(root+"/test/prometheus", "-test", "."),
	} {
		for path, version := range tool {
			if want := product[path]; want != "" && version != want {
				t.Errorf("%s/go.mod has %s %s: require %s, as the main module does, and exclude later versions", dir, path, version, want)
			}
		}
	}
}
