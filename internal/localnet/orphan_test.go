package localnet

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/localnet/logs"
	"github.com/posnet/posnet/internal/localnet/ports"
	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/internal/manifest"
)

// runnerDirEnv is an environment variable. If it is set, this test program runs a network in that
// directory until it is killed.
const runnerDirEnv = "POSNET_LOCAL_TEST_RUNNER"

func runUntilKilled(dir string) error {
	m, err := manifest.Load(dir + "/network.yaml")
	if err != nil {
		return err
	}
	n, err := supervisor.Start(supervisor.Options{Manifest: m, Dir: dir, Ports: ports.Config{Host: "127.0.0.1"}, Warn: func(logs.Warning) {}})
	if err != nil {
		return err
	}
	for _, v := range n.State().Nodes {
		fmt.Println(v.Address)
	}
	select {}
}

// TestValidatorsExitWithRunner checks that validators exit when their parent process is killed.
func TestValidatorsExitWithRunner(t *testing.T) {
	dir := t.TempDir()
	text := `{apiVersion: posnet.dev/v1alpha1, kind: PosNetwork, metadata: {name: alpha}, spec: {validators: [{name: a, stake: 1}, {name: b, stake: 1}]}}`
	if err := os.WriteFile(dir+"/network.yaml", []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	runner := exec.CommandContext(t.Context(), os.Args[0])
	runner.Env = append(os.Environ(), runnerDirEnv+"="+dir)
	var errs strings.Builder
	runner.Stderr = &errs
	out, err := runner.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := runner.Start(); err != nil {
		t.Fatal(err)
	}
	var addresses []string
	for lines := bufio.NewScanner(out); len(addresses) < 2 && lines.Scan(); {
		addresses = append(addresses, lines.Text())
	}
	listening := func() (n int) {
		for _, a := range addresses {
			if c, err := net.Dial("tcp", a); err == nil {
				n++
				c.Close()
			}
		}
		return n
	}
	waitFor(t, func() bool { return listening() == 2 }, "both validators start")
	if err := runner.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = runner.Wait() // it was killed
	waitFor(t, func() bool { return listening() == 0 }, "both validators are gone")
	if errs.Len() > 0 {
		t.Errorf("the runner failed: %s", errs.String())
	}
}
