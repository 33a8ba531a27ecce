package lab_test

import (
	"encoding/json"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

var runsMutants = flag.Bool("mutants", false, "run TestMutants")

// TestMutants checks servers that no author of the check has chosen. testdata/harmless.txt lists the mutants that still
// follow the assignment. Those must pass, and 95 % of the others must fail with one of the two rules.
func TestMutants(t *testing.T) {
	if !*runsMutants {
		t.Skip("make lab-mutants runs this test")
	}

	out, err := exec.Command(python(t), "mutate.py", solution).Output()
	must(t, err)
	var mutants []struct{ Name, Source string }
	must(t, json.Unmarshal(out, &mutants))

	harmless := read(t, "testdata/harmless.txt")
	var mu sync.Mutex
	var broken, caught int

	ports := make(chan string, 12) // one for each server that runs at a time
	for range cap(ports) {
		ports <- freePort(t)
	}

	var wg sync.WaitGroup
	for _, m := range mutants {
		wg.Go(func() {
			port := <-ports
			defer func() { ports <- port }()

			file := filepath.Join(t.TempDir(), "server.py")
			must(t, os.WriteFile(file, []byte(m.Source), 0o600))
			unmet := findUnmet(t, file, port)
			t.Logf("%s: %q", m.Name, unmet)

			mu.Lock()
			defer mu.Unlock()

			switch isHarmless := strings.Contains(harmless, "\n"+m.Name+"\n"); {
			case isHarmless && unmet != nil:
				t.Errorf("%s follows the assignment, but fails %q", m.Name, unmet)
			case !isHarmless && unmet != nil:
				broken++
				caught++
			case !isHarmless:
				broken++
				t.Logf("survived: %s", m.Name)
			}
		})
	}
	wg.Wait()

	t.Logf("%d of %d mutants break the assignment, and %d of those fail", broken, len(mutants), caught)
	if 100*caught < 95*broken {
		t.Error("too many mutants pass")
	}
}

// findUnmet checks a server with the first rule, and if it passes, with that of the homework.
func findUnmet(t *testing.T, file, port string) (unmet []string) {
	for _, span := range [][2][]string{{}, {{"--span=10s"}, {"--span=10"}}} {
		args := append([]string{"lab", "check", "ws://127.0.0.1:" + port + "/ws", "-o", "json"}, span[0]...)
		args = append(append(args, "--", python(t), file, "--port="+port), span[1]...)
		out, _, _ := posnet(t, args...)

		var result struct {
			Requirements []struct{ Name, Result string }
		}
		must(t, json.Unmarshal([]byte(out), &result))
		for _, r := range result.Requirements {
			if r.Result == "not met" {
				unmet = append(unmet, r.Name)
			}
		}

		if unmet != nil {
			break
		}
	}
	return unmet
}
