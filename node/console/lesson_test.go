package console_test

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/virtualtest"
	"github.com/posnet/posnet/node/console"
	"github.com/posnet/posnet/node/types"
)

var lessonCommand = regexp.MustCompile(`(?m)^nc \S+ 9090 \| (.+)$`)

// The command of the first lesson hides the chain and the wins of others, and nothing that concerns the student.
func TestFilterOfTheLesson(t *testing.T) {
	suitetest.DependOnSources(t, "node/console")
	if _, err := exec.LookPath("sh"); err != nil {
		suitetest.SkipMissing(t, "sh is not installed: install a POSIX shell with grep")
	}

	var received, key string
	virtualtest.Test(t, func(t *testing.T) {
		f := newFakeBackend()
		p := connect(t, serve(t, f, console.Options{ChainInterval: testTimeout / 2}))

		p.typeText("100\nfast\n72\n")
		eventually(t, "the entry", func() bool { return len(f.allEntries()) > 0 })
		own := f.allEntries()[0].session.Public()

		for _, winner := range []types.PublicKey{alice, types.GenerateKey().Public(), own} {
			f.commit(winner, 72)
		}
		received = p.readUntil("}]\n")
		key = own.String()
	})

	want := regexp.MustCompile(`^Enter token balance:You are guest ` + key + ` .*\nEnter a new BPM:\n` +
		`The BPM is "fast": .*\nEnter a new BPM:\nEnter a new BPM:\nwinning validator: ` + key + ` \(you!\)\n$`)

	for _, page := range []string{"teach.md", "teach.zh-CN.md"} {
		text, err := os.ReadFile("../../docs/" + page)
		if err != nil {
			t.Fatal(err)
		}
		command := lessonCommand.FindSubmatch(text)
		if command == nil {
			t.Fatalf("%s has no command that filters the output of nc", page)
		}

		filter := exec.CommandContext(t.Context(), "sh", "-c", string(command[1]))
		filter.Stdin = strings.NewReader(received)
		if shown, err := filter.CombinedOutput(); err != nil || !want.Match(shown) {
			t.Errorf("with the command of %s, a student sees (%v):\n%s", page, err, shown)
		}
	}
}
