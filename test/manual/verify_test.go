package manual_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/manualtest"
)

// printedID matches the id of a record or of a network, with the word before it.
var printedID = regexp.MustCompile(`\b(record|id) +([0-9a-f]{64})`)

// TestVerifyCommands runs the commands of verify.md. Like a reader, it takes RECORD and ID from earlier output.
func TestVerifyCommands(t *testing.T) {
	t.Parallel()

	commands := manualtest.Read(t, docsDir+"verify.md").PosnetCommands()
	if len(commands) < 6 {
		t.Fatalf("verify.md has %d posnet commands, want at least 6", len(commands))
	}

	s := &shell{t: t, program: buildPosnet(t), dir: t.TempDir()}
	defer s.stopNetwork()

	ids := map[string]string{}
	for _, c := range commands {
		output := s.execute(strings.NewReplacer("RECORD", ids["record"], "ID", ids["id"]).Replace(c.Line))
		checkOutput(t, c, output)

		for _, match := range printedID.FindAllStringSubmatch(output, -1) {
			ids[match[1]] = match[2]
		}
	}
}
