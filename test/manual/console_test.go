package manual_test

import (
	"io"
	"net"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/manualtest"
	"github.com/posnet/posnet/internal/testkits/topologytest"
)

var (
	// typedLine matches a prompt, and the number that the user types.
	typedLine = regexp.MustCompile(`^(Enter .*:)(\d+)$`)
	// omission matches a shortened key, or text that a page leaves out.
	omission = regexp.MustCompile(`[0-9a-f]*…`)
)

// TestLineConsole plays the dialogue of local-networks.md on the sample classroom.
func TestLineConsole(t *testing.T) {
	t.Parallel()

	dialogue := manualtest.Read(t, docsDir+"local-networks.md").First("console", "$ nc localhost 9090\n").Transcript()[0]

	classroom, err := manifest.Load(repositoryDir + "config/samples/classroom.yaml")
	if err != nil {
		t.Fatal(err)
	}

	conn, err := net.Dial("tcp", inprocess.Start(t, topologytest.New(classroom), 0).Nodes[0].Addresses().Console)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(await.Timeout))

	playDialogue(t, dialogue.Shown, conn, conn)
}

// playDialogue types the numbers of a dialogue with the console, and waits for its other text.
func playDialogue(t *testing.T, dialogue string, screen io.Reader, keyboard io.Writer) {
	t.Helper()

	for line := range strings.SplitSeq(strings.TrimSpace(dialogue), "\n") {
		if typed := typedLine.FindStringSubmatch(line); typed != nil {
			awaitText(t, screen, typed[1])
			io.WriteString(keyboard, typed[2]+"\n")
		} else if line != "" {
			awaitText(t, screen, line)
		}
	}
}

// awaitText reads until a line begins with a text of a page.
func awaitText(t *testing.T, r io.Reader, shown string) {
	t.Helper()

	want := regexp.MustCompile("(?m)^" + omission.ReplaceAllString(regexp.QuoteMeta(shown), ".*"))

	var got []byte
	for next := make([]byte, 1); !want.Match(got); got = append(got, next[0]) {
		if _, err := io.ReadFull(r, next); err != nil {
			t.Fatalf("the page shows %q, but the console prints %q: %v", shown, got, err)
		}
	}
}
