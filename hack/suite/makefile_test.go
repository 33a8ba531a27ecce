package main

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

// A target's "NAME ?= VALUE" has no effect if the Makefile has already set NAME for all targets.
func TestDefaultsOfTargetsApply(t *testing.T) {
	makefile, err := os.ReadFile("../../Makefile")
	if err != nil {
		t.Fatal(err)
	}

	defaults := regexp.MustCompile(`(?m)^[\w -]+: (\w+) \?=.*`).FindAllStringSubmatch(string(makefile), -1)
	if len(defaults) == 0 {
		t.Fatal("no target has a default")
	}

	for _, match := range defaults {
		if regexp.MustCompile(`(?m)^` + match[1] + ` [?:]?=`).Match(makefile) {
			t.Errorf("a global value hides %q", match[0])
		}
	}
}

func TestHelpFitsOnOneScreen(t *testing.T) {
	const rows, columns = 24, 80

	runMake := func(args ...string) string {
		host := job{dir: root, env: []string{"MAKEFLAGS="}}
		out, err := host.command(t.Context(), "make", append([]string{"--no-print-directory"}, args...)...).Output()
		check(t, err)
		return string(out)
	}

	help := runMake("help")
	if n := strings.Count(help, "\n"); n >= rows { // the prompt needs a row
		t.Errorf("the help has %d lines, want fewer than %d", n, rows)
	}
	for line := range strings.SplitSeq(help, "\n") {
		if len(line) > columns {
			t.Errorf("this line has more than %d columns: %s", columns, line)
		}
	}

	all := runMake("help-all")
	for target := range strings.FieldsSeq(runMake("--eval=common: ; @echo $(COMMON_TARGETS)", "common")) {
		if entry := "\n  " + target + " "; !strings.Contains(help, entry) || !strings.Contains(all, entry) {
			t.Errorf("make help or make help-all lacks the target %s", target)
		}
	}
}
