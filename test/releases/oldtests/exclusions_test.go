package oldtests_test

import (
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

const exclusionsFile = "exclusions.yaml"

// exclusion is an entry of exclusionsFile, which explains the fields.
type exclusion struct {
	Path   string `json:"path"`
	Test   string `json:"test"`
	Reason string `json:"reason"`
}

type exclusions []exclusion

func readExclusions(t *testing.T, version string) exclusions {
	text, err := os.ReadFile(exclusionsFile)
	check(t, err)

	var byVersion map[string]exclusions
	check(t, yaml.UnmarshalStrict(text, &byVersion))
	for listed := range byVersion {
		commitOf(t, listed) // fails for an unknown version
	}

	return byVersion[version]
}

func (e exclusion) isWholeFile() bool { return e.Test == "" }
func (e exclusion) isPython() bool    { return path.Dir(e.Path) == pytestDir }

// validate checks that an exclusion matches something. runSuite checks the names of Go tests.
func (e exclusion) validate(tree string) error {
	if e.Reason == "" {
		return errors.New("the reason is missing")
	}

	if !e.isWholeFile() && !e.isPython() {
		if !slices.Contains(suites, e.Path) {
			return fmt.Errorf("the path of a Go test must be one of %q", suites)
		}
		return nil
	}

	text, err := os.ReadFile(filepath.Join(tree, e.Path))
	if err != nil || !isTestFile(e.Path) {
		return errors.New("the release has no such test file")
	}
	if e.isWholeFile() {
		return nil
	}

	// The option -k of pytest also matches longer names.
	isOnlyMatch := strings.Contains(string(text), "def "+e.Test+"(") && strings.Count(string(text), "def "+e.Test) == 1
	if !isOnlyMatch {
		return fmt.Errorf("%s must be the name of one test, and begin no other name", e.Test)
	}
	return nil
}

// dropFiles deletes the excluded files. Those of pytest become empty instead, because test/python names some of them.
func (all exclusions) dropFiles(t *testing.T, tree string) {
	for _, e := range all {
		switch file := filepath.Join(tree, e.Path); {
		case !e.isWholeFile():
		case e.isPython():
			check(t, os.Truncate(file, 0))
		default:
			check(t, os.Remove(file))
		}
	}
}

// goTests returns the names of the excluded tests of a package.
func (all exclusions) goTests(dir string) (names []string) {
	for _, e := range all {
		if e.Path == dir {
			names = append(names, e.Test)
		}
	}
	return names
}

// pytestOptions deselects the excluded tests in Python. Unlike --deselect, -k does not depend on the root directory,
// which differs between the versions of pytest.
func (all exclusions) pytestOptions() string {
	var terms []string
	for _, e := range all {
		if e.isPython() && !e.isWholeFile() {
			terms = append(terms, fmt.Sprintf("not (%s and %s)", path.Base(e.Path), e.Test))
		}
	}
	return "-k '" + strings.Join(terms, " and ") + "'"
}
