package main

import (
	"os/exec"
	"slices"
	"strings"
	"testing"
)

func replayLines(output string) (commands []string) {
	for line := range strings.Lines(output) {
		if command, ok := strings.CutPrefix(line, replayPrefix); ok {
			commands = append(commands, strings.TrimSpace(command))
		}
	}
	return commands
}

func TestPrintedCommandRepeatsTheFailure(t *testing.T) {
	t.Chdir(newModule(t, passing).dir)
	writeFile(t, "b/b_test.go", `//go:build rare

package b

import (
	"os"
	"testing"
)

func TestRareTwice(t *testing.T) { t.Log("another test") }

func TestRare(t *testing.T) {
	for _, name := range []string{"one", "two"} {
		t.Run(name, func(t *testing.T) {
			if os.Getenv("POSNET_TEST_SEED") == "7" && os.Getenv("POSNET_TEST_FULL") == "1" {
				t.Error("the defect")
			}
		})
	}
}
`)
	writeFile(t, "go.mod", "module "+strings.TrimSuffix(module, "/")+"\n\ngo 1.27\n")

	tagged := job{dir: ".", buildFlags: []string{"-tags=rare"}, packages: []string{"./b"}}
	var out strings.Builder
	_, err := runSuite(t.Context(), &out, suite{stages: [][]job{{tagged, mainModule(".")}}}.withEnv(fullVariable+"=1").withSeed("7"))

	commands := replayLines(out.String())
	if err == nil || len(commands) != 1 {
		t.Fatalf("got %v, want an error and one command in:\n%s", err, &out)
	}

	t.Setenv(fullVariable, "")
	replayed, err := exec.Command("sh", "-c", commands[0]+" -v").CombinedOutput()
	if err == nil || !strings.Contains(string(replayed), "the defect") || strings.Contains(string(replayed), "another test") {
		t.Errorf("%s: got %v and:\n%s", commands[0], err, replayed)
	}
}

func TestNoCommandOmitsTheDisturbance(t *testing.T) {
	t.Chdir(newModule(t, passing).dir)
	writeFile(t, "go.mod", "module "+strings.TrimSuffix(module, "/")+"\n\ngo 1.27\n")
	writeFile(t, "b/b_test.go", "package b\n\nimport \"testing\"\n\nfunc TestFails(t *testing.T) { t.Fail() }\n")

	overlay, err := writeOverlay(t.TempDir(), nil)
	check(t, err)

	for name, s := range map[string]suite{
		"pauses":         jitterSuite(mainModule("./b"), overlay),
		"busy processes": suite{stages: [][]job{{mainModule("./b")}}}.withFlags("-exec=env"),
	} {
		var out strings.Builder
		_, err := runSuite(t.Context(), &out, s)

		if err == nil || !strings.Contains(out.String(), "TestFails") || len(replayLines(out.String())) > 0 {
			t.Errorf("%s: got %v, want a failure without a command in:\n%s", name, err, &out)
		}
	}
}

func TestReplayCommands(t *testing.T) {
	jobs := []job{mainModule("./..."), raceJobs()[0], nestedModule("hack/suite")}

	for name, want := range map[string]string{
		"node/p2p":         "POSNET_TEST_FULL=1 go test -count=1 ./node/p2p -run '^TestA$'",
		"hack/suitecase":   "POSNET_TEST_FULL=1 go test -count=1 ./hack/suitecase -run '^TestA$'",
		"hack/suite":       "POSNET_TEST_FULL=1 go test -C hack/suite -count=1 ./ -run '^TestA$'",
		"[-race] node/p2p": "CGO_ENABLED=1 go test -race -count=1 ./node/p2p -run '^TestA$'",
	} {
		for range 2 {
			slices.Reverse(jobs)

			j, path, ok := suite{stages: [][]job{jobs}}.withEnv(fullVariable + "=1").findJob(name)
			if got := j.replayCommand(path, "TestA"); !ok || got != want {
				t.Errorf("%s: got %q, want %q", name, got, want)
			}
		}
	}
}
