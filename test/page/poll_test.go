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
	"github.com/posnet/posnet/internal/testkits/manualtest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// TestPoll runs the web page of docs/build.md.
func TestPoll(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	n, url := startNetwork(t)
	guide := manualtest.Read(t, "../../docs/build.md")
	program := strings.ReplaceAll(guide.First("html", "").Code, "http://localhost:9000/", url)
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

// pollAddress matches the address to open, after the block that serves the poll.
var pollAddress = regexp.MustCompile("`\n\nOpen <(.*?)>")

// servePoll serves a page as the guide says, but on a free port. It returns the address to open.
func servePoll(t *testing.T, guide *manualtest.Page, page string) string {
	t.Helper()
	suitetest.NeedProgram(t, "python3")

	command := guide.First("sh", "python3 ").Code
	_, rest, _ := strings.Cut(guide.Text, command)
	address := pollAddress.FindStringSubmatch(rest)
	if address == nil {
		t.Fatal("build.md does not open its web page")
	}

	ports, err := freeport.Allocate(1)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(ports.Release)
	_, port, _ := strings.Cut(ports.Address(0), ":")

	words := manualtest.Words(t, strings.Replace(command, "8000", port, 1))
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

	return strings.Replace(address[1], "localhost:8000", ports.Address(0), 1) // the browser of the tests resolves no names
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
