package helpers

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/posnettest"
)

type subject struct {
	name string
	open func(testing.TB) driver
}

// driver plays an application's test.
type driver struct {
	pid  int // of the parent of the network
	call func(operation string) result
}

type result struct {
	Millis float64 `json:"millis"`
	Height uint64  `json:"height"` // afterwards, which shows the effect
}

func newSubjects(t testing.TB) []subject {
	posnet, err := filepath.Abs(*posnetProgram)
	check(t, err)
	script := installJavaScript(t)

	subjects := []subject{{"anvil", openProgram("node", script, "anvil", *anvilProgram)}}
	for _, network := range []struct{ name, sample string }{{"one", "single"}, {"four", ""}} { // the default needs no sample
		python := openProgram("bash", "../../hack/python.sh", "python3", "-B", "testdata/driver.py", posnet, network.sample)
		subjects = append(subjects,
			subject{network.name + "/Go", func(t testing.TB) driver { return openGo(t, posnet, network.sample) }},
			subject{network.name + "/JavaScript", openProgram("node", script, "posnet", posnet, network.sample)},
			subject{network.name + "/Python", python},
		)
	}
	return subjects
}

// installJavaScript returns the path of the driver, next to the npm package.
func installJavaScript(t testing.TB) string {
	dir := t.TempDir()
	check(t, os.CopyFS(dir, os.DirFS("testdata")))

	for _, cmd := range []*exec.Cmd{
		exec.Command("node", "../../hack/page/pack.mjs", "1.2.3", dir),
		exec.Command("npm", "install", "--offline", "--no-audit", "--prefix", dir, filepath.Join(dir, "posnet-client-1.2.3.tgz")),
	} {
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v: %s", cmd, err, out)
		}
	}
	return filepath.Join(dir, "driver.mjs")
}

// openProgram starts a driver that reads an operation from each line, and prints its result.
func openProgram(name string, args ...string) func(testing.TB) driver {
	return func(t testing.TB) driver {
		cmd := exec.Command(name, args...)
		cmd.Env = append(cmd.Environ(), "PYTHONPATH=../../client/python/src")
		cmd.Stderr = os.Stderr
		stdin, err := cmd.StdinPipe()
		check(t, err)
		stdout, err := cmd.StdoutPipe()
		check(t, err)

		check(t, cmd.Start())
		t.Cleanup(func() {
			check(t, stdin.Close())
			check(t, cmd.Wait())
		})

		results := json.NewDecoder(stdout)
		return driver{pid: cmd.Process.Pid, call: func(operation string) (r result) {
			_, err := fmt.Fprintln(stdin, operation)
			check(t, err)
			check(t, results.Decode(&r))
			return r
		}}
	}
}

func openGo(t testing.TB, program, sample string) driver {
	key, err := client.DevKey("dev0")
	check(t, err)
	receiver, err := client.ParseAccount("dev1")
	check(t, err)

	var n *posnettest.Network
	var saved posnettest.Checkpoint
	operations := map[string]func(){
		"start": func() { n = posnettest.Start(t, posnettest.Program(program), posnettest.Sample(sample)) },
		"transfer": func() {
			_, err := n.Client.Send(t.Context(), client.Transfer(receiver, 1, nil), client.SendOptions{Key: &key})
			check(t, err)
		},
		"mine1":      func() { n.Mine(1) },
		"mine200":    func() { n.Mine(200) },
		"checkpoint": func() { saved = n.Checkpoint() },
		"revert": func() {
			n.Revert(saved)
			n.WaitHeight(saved.Height)
		},
	}

	return driver{pid: os.Getpid(), call: func(operation string) result {
		began := time.Now()
		operations[operation]()
		elapsed := time.Since(began)

		balance, err := n.Client.Balance(t.Context(), receiver)
		check(t, err)
		return result{Millis: 1000 * elapsed.Seconds(), Height: balance.Head}
	}}
}
