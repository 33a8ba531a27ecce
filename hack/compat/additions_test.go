package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// verdictOfAdditions checks a tree against a recorded release, with the text of a list of additions.
func verdictOfAdditions(t *testing.T, release, tree *surface, list string) (string, error) {
	t.Helper()

	releases, err := readBaselines(record(t, release))
	must(t, err)

	path := filepath.Join(t.TempDir(), additionsFile)
	must(t, os.WriteFile(path, []byte(list), 0o644))
	allowed, err := readAdditions(path)
	if err != nil {
		return "", err
	}

	var out strings.Builder
	err = checkAdditions(&out, releases[0], tree, allowed)
	return out.String(), err
}

// checkAdded checks that each edit of a text fails, and that it passes with the one name that the failure has printed.
func checkAdded(t *testing.T, text string, read func(*testing.T, string) *surface, changes map[string]change) {
	release := read(t, text)
	if out, err := verdictOfAdditions(t, release, read(t, text), ""); err != nil {
		t.Fatalf("the unchanged text fails:\n%s", out)
	}

	for name, c := range changes {
		t.Run(name, func(t *testing.T) {
			tree := read(t, strings.Replace(text, c.old, c.new, 1))

			out, err := verdictOfAdditions(t, release, tree, "")
			if err == nil || !strings.Contains(out, c.message+": added") {
				t.Errorf("got the error %v and the output\n%swant %q", err, out, c.message)
			}

			if out, err := verdictOfAdditions(t, release, tree, c.message+" # a fix needs it"); err != nil {
				t.Errorf("the listed addition fails:\n%s", out)
			}
		})
	}
}

func TestAddedGoNames(t *testing.T) {
	const text = `package client
		type Options struct { Retries int; Inner hidden }
		type hidden struct { Size int }
		func Dial() {}`

	checkAdded(t, text, readPackages, map[string]change{
		"function":              {"func Dial", "func Close() {}; func Dial", "package client: Close"},
		"field":                 {"Retries int", "Retries, Limit int", "package client: Options.Limit"},
		"method":                {"func Dial", "func (*Options) Check() {}; func Dial", "package client: Options.Check"},
		"field of exposed type": {"Size int", "Size, Count int", "package client: hidden.Count"},
		"package":               {"package client", "package other", "package other"},
	})
}

func TestAddedFields(t *testing.T) {
	const path = "config/crd/bases/posnet.dev_posnetworks.yaml"
	const indent = "\n              "
	const extra = indent + "extra: {type: array, items: {type: object, properties: {name: {type: string}}}}"

	checkAdded(t, readFile(t, path), fileReader(path, features.addCRDs), map[string]change{
		"field with fields": {indent + "hibernate:", extra + indent + "hibernate:", "field v1alpha1 PosNetwork.spec.extra"},
		"short name":        {"    - pn\n", "    - pn\n    - pos\n", "kind v1alpha1 PosNetwork names pos"},
	})
}

func TestAddedOperations(t *testing.T) {
	read := func(_ *testing.T, text string) *surface {
		return &surface{features: parseFeatures(strings.Split(text, "\n"))}
	}

	checkAdded(t, "operation block\targuments=height", read, map[string]change{
		"operation": {"operation", "operation supply\noperation", "operation supply"},
		"argument":  {"height", "height,ids", "operation block arguments ids"},
	})
}

func TestListThatDoesNotAllowAnAddition(t *testing.T) {
	tree := &surface{features: features{"flag posnet up --directory": nil}}

	for name, list := range map[string]string{
		"no reason":       "flag posnet up --directory",
		"part of a word":  "flag posnet up --dir # a reason",
		"another ending":  "flag … --dir # a reason",
		"only a comment":  "# flag posnet up --directory",
		"an unused entry": "flag posnet up --directory # a reason\nmetric gone # a reason",
	} {
		if out, err := verdictOfAdditions(t, &surface{}, tree, list); err == nil {
			t.Errorf("a list with %s passes:\n%s", name, out)
		}
	}
}

func TestEntryCoversAFieldOfSeveralCommands(t *testing.T) {
	tree := &surface{features: features{"output posnet up .status.size": nil, "output posnet fork .status.size": nil}}

	if out, err := verdictOfAdditions(t, &surface{}, tree, "output ….status.size # a reason"); err != nil {
		t.Errorf("the listed additions fail:\n%s", out)
	}
}
