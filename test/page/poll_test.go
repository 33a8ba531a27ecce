package page_test

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/freeport"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// TestPoll runs the web page of docs/build.md.
func TestPoll(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	n, url := startNetwork(t)
	guide := string(read(t, "../../docs/build.md"))
	_, program, _ := strings.Cut(guide, "```html\n")
	program, _, found := strings.Cut(program, "```")
	if !found {
		t.Fatal("build.md has no web page")
	}
	program = strings.ReplaceAll(program, "http://localhost:9000/", url)
	p.open(servePoll(t, guide, program))
	p.awaitText(`tea: 0\s+coffee: 0`)
	p.must(`for (const button of document.querySelectorAll("button")) button.click()`, nil)
	p.awaitText(`tea: 1\s+coffee: 1.*Your vote is final, in block \d`)
	p.checkProblems()

	// The page continues after a restart of its node, until the voter's three tokens are spent.
	p.must(fmt.Sprintf(reorderOutcomes, url+"client.js"), nil)
	n.Nodes[0].Stop()
	n.Nodes[0].Start()
	p.click("tea: 1")
	p.awaitText(`tea: 2\s+coffee: 1`)
	p.click("tea: 2")
	p.awaitText(`Your vote is dropped: amount is 1: the sender has 0`)
}

// pollServer matches the command that serves the poll, and the address to open.
var pollServer = regexp.MustCompile("```sh\n(python3 .*)\n```\n\nOpen <(.*?)>")

// servePoll serves a page as the guide says, but on a free port. It returns the address to open.
func servePoll(t *testing.T, guide, page string) string {
	t.Helper()
	suitetest.NeedProgram(t, "python3")

	steps := pollServer.FindStringSubmatch(guide)
	if steps == nil {
		t.Fatal("build.md does not serve its web page")
	}

	ports, err := freeport.Allocate(1)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(ports.Release)
	_, port, _ := strings.Cut(ports.Address(0), ":")

	words := strings.Fields(strings.Replace(steps[1], "8000", port, 1))
	server := exec.CommandContext(t.Context(), words[0], words[1:]...)
	server.Dir = t.TempDir()
	for name, content := range map[string]string{"poll.html": page, "favicon.ico": ""} { // the browser reports a missing icon
		if err := os.WriteFile(filepath.Join(server.Dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { server.Wait() })

	await.NoError(t, "the web server listens", func() error {
		conn, err := net.Dial("tcp", ports.Address(0))
		if err == nil {
			conn.Close()
		}
		return err
	})

	return strings.Replace(steps[2], "localhost:8000", ports.Address(0), 1) // the browser of the tests resolves no names
}

// reorderOutcomes withholds the outcomes of committed transfers until a later one is dropped. A slow connection can
// cause the same order. Its argument is the URL of the client.
const reorderOutcomes = `
	const { Network } = await import(%q);
	const transfer = Network.prototype.transfer;
	const dropped = Promise.withResolvers();

	Network.prototype.transfer = async function (...args) {
		const outcome = await transfer.apply(this, args);
		if (outcome.state === "committed") await dropped.promise;
		else setTimeout(dropped.resolve);

		return outcome;
	};`
