package main

import (
	"flag"
	"os"
	"path/filepath"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// TestMain runs a command if a script starts this test program under its name.
func TestMain(m *testing.M) {
	testscript.Main(parallelTests{m}, map[string]func(){
		"posnet": main, "kubectl-posnet": main, "kubectl_complete-posnet": main,
		"kubectl": recordedKubectl, "own-node": ownNode,
	})
}

// parallelTests runs more scripts at once than a small machine has processors, because they mostly wait.
type parallelTests struct{ *testing.M }

func (m parallelTests) Run() int {
	if err := flag.Set("test.parallel", "4"); err != nil {
		panic(err)
	}
	return m.M.Run()
}

// TestScripts runs the scripts testdata/*.txtar.
func TestScripts(t *testing.T) {
	t.Parallel()
	runScripts(t, "testdata")
}

// TestLongScripts runs the scripts testdata/long/*.txtar.
func TestLongScripts(t *testing.T) {
	suitetest.FullOnly(t, "scripts with long chains and simulations")
	t.Parallel()
	runScripts(t, "testdata/long")
}

func runScripts(t *testing.T, dir string) {
	suitetest.DependOnSources(t, "config/samples") // the commands read the samples

	samples, err := filepath.Abs("../../config/samples")
	if err != nil {
		t.Fatal(err)
	}
	testscript.Run(t, testscript.Params{
		Dir:                 dir,
		RequireExplicitExec: true,
		RequireUniqueNames:  true,
		UpdateScripts:       os.Getenv("UPDATE") != "",
		Setup: func(e *testscript.Env) error {
			e.Setenv("SAMPLES", samples)
			e.Setenv(suitetest.OwnerVariable, os.Getenv(suitetest.OwnerVariable))
			return nil
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"occupy": occupyPort, "freeport": freePort, "await": awaitCommand, "follow": followAdvice, "wscall": requestOverSocket,
			"forge": forgeChain, "damage": corruptFile, "tamper": serveTamperingProxy, "fakenode": serveFakeNode, "replace": replaceInFile,
			"floatsafe": survivesFloat,
		},
	})
}
