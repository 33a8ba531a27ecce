package page_test

import (
	"context"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/manualtest"
	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/node/rpc/message"
)

// The samples of the lessons make two blocks a second. The tests make them faster, and count blocks instead of time.
// They mine where the class waits for minutes: a chain that always ran at full speed would starve the browser.
const (
	lessonPace      = "minBlockInterval: 500ms"
	testPace        = "minBlockInterval: 150ms"
	blocksPerMinute = 120
)

// devices are the host names by which the browser reaches a node. Each has its own storage, and is no secure
// context, like the address of a teacher's computer.
var devices = []string{"projector.test", "phone1.test", "phone2.test"}

// lesson plays a page of the manual with the real program.
type lesson struct {
	t        *testing.T
	text     string   // of the page, with one space between words
	commands []string // of the page, which have not run yet
	posnet   programtest.Program
	dir      string
}

func newLesson(t *testing.T, page string) *lesson {
	t.Helper()

	document := manualtest.Read(t, filepath.Join("../../docs", page))
	l := &lesson{t: t, text: strings.Join(strings.Fields(document.Text), " "), dir: t.TempDir()}
	for _, command := range document.PosnetCommands() {
		l.commands = append(l.commands, command.Line)
	}

	path, err := programtest.Build(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	l.posnet = programtest.Program{Path: path, Dir: l.dir, Env: programtest.Home(l.dir), Timeout: 2 * await.Timeout}

	t.Cleanup(func() {
		if len(l.commands) > 0 && !t.Failed() {
			t.Errorf("the test does not run these commands of %s: %q", page, l.commands)
		}
	})
	l.posnet.DownAtCleanup(t)

	return l
}

// says fails the test unless the page has a statement. It ties each check to the prediction that it checks.
func (l *lesson) says(statement string) {
	l.t.Helper()

	if !strings.Contains(l.text, statement) {
		l.t.Fatalf("the lesson does not say %q", statement)
	}
}

// next runs the next command of the page, which must start with a prefix. A network runs in the background, on
// free ports of the loopback address.
func (l *lesson) next(prefix string) string {
	l.t.Helper()

	if len(l.commands) == 0 || !strings.HasPrefix(l.commands[0], prefix) {
		l.t.Fatalf("the remaining commands are %q, want %q first", l.commands, prefix)
	}
	command := l.commands[0]
	l.commands = l.commands[1:]

	if prefix == "up" {
		command += " --detach --host=127.0.0.1 --api-port=0 --p2p-port=0 --console-port=0 --metrics-port=0" +
			" --allowed-hosts=" + strings.Join(devices, ",")
	}

	return l.run(command)
}

func (l *lesson) run(command string) string {
	l.t.Helper()

	out, err := l.posnet.CombinedOutput(context.Background(), manualtest.Words(l.t, command)...)
	if err != nil {
		l.t.Fatal(err)
	}

	return out
}

// edit replaces a text in a manifest, and saves it.
func (l *lesson) edit(file, old, replacement string) {
	l.t.Helper()

	path := filepath.Join(l.dir, file)
	text, err := os.ReadFile(path)
	if err != nil || !strings.Contains(string(text), old) {
		l.t.Fatalf("%s lacks %q (%v)", file, old, err)
	}

	if err := os.WriteFile(path, []byte(strings.Replace(string(text), old, replacement, 1)), 0o600); err != nil {
		l.t.Fatal(err)
	}
}

func (l *lesson) nodes() []admin.Node {
	l.t.Helper()

	network, err := admin.Find(l.t.Context(), filepath.Join(l.dir, ".posnet"), "")
	if err != nil {
		l.t.Fatal(err)
	}

	return network.Nodes
}

// open shows the page of the first node in a tab.
func (l *lesson) open(p *tab, device string) {
	l.t.Helper()

	api, err := url.Parse(l.nodes()[0].URL)
	if err != nil {
		l.t.Fatal(err)
	}

	p.open("http://" + device + ":" + api.Port() + "/")
}

// dial connects to the first node until the end of the test.
func (l *lesson) dial() *client.Client {
	l.t.Helper()

	c, err := client.Dial(l.t.Context(), l.nodes()[0].URL, client.Options{})
	if err != nil {
		l.t.Fatal(err)
	}
	l.t.Cleanup(c.Close)

	return c
}

func (l *lesson) statusOf(node admin.Node) (message.Status, error) {
	c, err := client.Dial(l.t.Context(), node.URL, client.Options{})
	if err != nil {
		return message.Status{}, err
	}
	defer c.Close()

	return c.Status(l.t.Context())
}

// awaitStatus waits until the status of the first node meets a condition, and returns it.
func (l *lesson) awaitStatus(what string, holds func(message.Status) bool) (s message.Status) {
	l.t.Helper()

	first := l.nodes()[0]
	await.NoError(l.t, what, func() (err error) {
		s, err = l.statusOf(first)
		if err == nil && !holds(s) {
			return fmt.Errorf("the status is %+v", s)
		}

		return err
	})

	return s
}

func (l *lesson) height() uint64 {
	l.t.Helper()
	return l.awaitHeight(0)
}

// awaitHeight returns the height once it is at least a value.
func (l *lesson) awaitHeight(least uint64) uint64 {
	l.t.Helper()
	return l.awaitStatus(fmt.Sprint("block ", least), func(s message.Status) bool { return s.Height >= least }).Height
}

// skipMinutes mines the blocks of some minutes of the lesson. Each minute has its own timeout.
func (l *lesson) skipMinutes(minutes int) {
	l.t.Helper()

	for range minutes {
		l.run(fmt.Sprint("mine ", blocksPerMinute))
	}
}

// number parses a number of the English page.
func (l *lesson) number(text string) float64 {
	l.t.Helper()

	n, err := strconv.ParseFloat(strings.ReplaceAll(text, ",", ""), 64)
	if err != nil {
		l.t.Fatal(err)
	}

	return n
}

// reload loads the page again, and returns when the old one is gone.
func (p *tab) reload() {
	p.t.Helper()

	p.must("window.isOld = true", nil)
	p.call("Page.reload", nil, nil)
	await.NoError(p.t, "the reload", func() error {
		return p.run(`if (window.isOld) throw new Error("the old page is shown")`, nil)
	})
}
