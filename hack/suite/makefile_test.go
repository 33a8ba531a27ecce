package main

import (
	"os"
	"regexp"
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
