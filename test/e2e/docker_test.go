//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/hack/cluster"
	"github.com/posnet/posnet/internal/testkits/manualtest"
)

var (
	documentedName = regexp.MustCompile(`posnet/posnet:[0-9]+\.[0-9]+\.[0-9]+`)
	publishedPorts = regexp.MustCompile(`127\.0\.0\.1:9000-9003:9000-9003`)
)

const (
	containerName = "posnet-e2e-run"
	composeName   = "posnet-e2e-compose"
	anyPort       = "127.0.0.1::9000" // only the first validator, so that the test needs no fixed ports
)

// TestDocker runs the commands of docs/local-networks.md for Docker, without a cluster. Only the
// tag of the image, the ports and the names of containers differ from the text.
func TestDocker(t *testing.T) {
	host, err := cluster.NewHost(t.Context(), os.Stderr)
	must(t, err)
	must(t, host.EnsureDocker(t.Context()))
	image, err := host.BuildImage(t.Context(), version)
	must(t, err)
	sample, err := os.ReadFile(host.SourcePath(quickstartFile))
	must(t, err)
	t.Run("run", func(t *testing.T) { testDockerRun(t, host, image, string(sample)) })
	t.Run("commands", func(t *testing.T) { testCommandsInImage(t, image, string(sample)) })
	t.Run("compose", func(t *testing.T) { testCompose(t, host, image) })
}

func testDockerRun(t *testing.T, host *cluster.Host, image cluster.Image, sample string) {
	block := manualtest.Read(t, host.SourcePath("docs/local-networks.md")).First("sh", "docker run ")
	dir := t.TempDir()
	user := giveToOrdinaryUser(t, dir)
	manifest := filepath.Join(dir, "posnet.yaml")
	must(t, os.WriteFile(manifest, []byte(sample), 0o644))

	command := withTestImage(block.Code, image)
	command = strings.ReplaceAll(command, "-it --name posnet", "--detach --name "+containerName)
	command = strings.ReplaceAll(command, "$(id -u):$(id -g)", user)

	_ = exec.Command("docker", "rm", "--force", containerName).Run() // of an interrupted run
	t.Cleanup(func() { runShell(t, dir, "docker rm --force "+containerName) })
	runShell(t, dir, command)
	address := runShell(t, dir, "docker port "+containerName+" 9000")
	awaitStake(t, address, 100)

	// Editors replace the file.
	must(t, os.WriteFile(manifest+".new", []byte(strings.Replace(sample, "name: alice, stake: ", "name: alice, stake: 1", 1)), 0o644))
	must(t, os.Rename(manifest+".new", manifest))
	awaitStake(t, address, 200)
	runShell(t, dir, "docker exec "+containerName+" posnet stop bob")
	runShell(t, dir, "docker exec "+containerName+" posnet status")
	runShell(t, dir, "test -f .posnet/quickstart/genesis.json")
}

// giveToOrdinaryUser returns the UID:GID that owns a directory afterwards. Root would hide missing rights.
func giveToOrdinaryUser(t *testing.T, dir string) string {
	t.Helper()

	uid, gid := os.Getuid(), os.Getgid()
	if uid == 0 {
		uid, gid = 1234, 1234
		must(t, os.Chown(dir, uid, gid))
	}

	return fmt.Sprintf("%d:%d", uid, gid)
}

// testCommandsInImage runs a command for each place that posnet writes to by default, without any volume.
func testCommandsInImage(t *testing.T, image cluster.Image, sample string) {
	const test = `
---
apiVersion: posnet.dev/v1alpha1
kind: PosTest
metadata: {name: short}
spec: {network: quickstart, steps: [{name: idle, for: 1s}]}
`
	dir := t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, "test.yaml"), []byte(sample+test), 0o644))

	for _, user := range []string{"", "--user 1234"} {
		for command, want := range map[string]string{
			"key new mine": "is stored in",
			"up -- posnet send --from dev0 --to dev1 50": "sent 50 tokens",
			"test -f - <test.yaml":                       "Passed",
		} {
			line := fmt.Sprintf("docker run --rm -i --network none %s --entrypoint posnet %s %s", user, image, command)
			if out := runShell(t, dir, line); !strings.Contains(out, want) {
				t.Errorf("%s does not print %q:\n%s", line, want, out)
			}
		}
	}
}

func testCompose(t *testing.T, host *cluster.Host, image cluster.Image) {
	compose := "docker compose"
	if exec.Command("docker", "compose", "version").Run() != nil {
		if compose = "docker-compose"; exec.Command(compose, "version").Run() != nil {
			t.Skip("neither docker compose nor docker-compose is installed")
		}
	}
	text, err := os.ReadFile(host.SourcePath("docs/compose.yaml"))
	must(t, err)
	file := strings.Replace(withTestImage(string(text), image), "../config/samples", host.SourcePath("config/samples"), 1)
	dir := t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, "compose.yaml"), []byte(file), 0o644))
	compose += " --project-name " + composeName + " --file compose.yaml "
	t.Cleanup(func() { runShell(t, dir, compose+"down --volumes") })
	runShell(t, dir, compose+"up --detach")
	awaitStake(t, runShell(t, dir, compose+"port posnet 9000"), 100)
}

func withTestImage(text string, image cluster.Image) string {
	return publishedPorts.ReplaceAllString(documentedName.ReplaceAllString(text, image.String()), anyPort)
}

// runShell runs a command and returns its standard output.
func runShell(t *testing.T, dir, command string) string {
	t.Helper()
	var errs strings.Builder
	cmd := exec.Command("sh", "-c", command)
	cmd.Dir, cmd.Stderr = dir, &errs
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s", command, err, errs.String())
	}
	return strings.TrimSpace(string(out))
}

// awaitStake waits until the network at an address has blocks and a total stake.
func awaitStake(t *testing.T, address string, stake uint64) {
	t.Helper()
	if !strings.HasPrefix(address, "127.0.0.1:") {
		t.Fatalf("the API is published on %s, and not only on loopback", address)
	}

	ctx := withTimeout(t, testTimeout)
	for last := ""; ; time.Sleep(100 * time.Millisecond) {
		if ctx.Err() != nil {
			t.Fatalf("timeout after %s: the total stake must be %d: %s", testTimeout, stake, last)
		}
		c, err := client.Dial(ctx, address, client.Options{})
		if err != nil {
			last = err.Error()
			continue
		}
		s, err := c.Status(ctx)
		c.Close()
		if err == nil && s.Height > 0 && s.TotalStake == stake {
			return
		}
		last = fmt.Sprintf("height %d, total stake %d, error %v", s.Height, s.TotalStake, err)
	}
}
