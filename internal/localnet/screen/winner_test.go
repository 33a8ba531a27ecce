package screen

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// printNames runs the page's own module, with the three objects that it needs of a browser.
const printNames = `
import { readFileSync } from "node:fs";
globalThis.location = { search: "?lang=en" };
Object.defineProperty(globalThis, "navigator", { value: { languages: [] } });
globalThis.fetch = async (url) => new Response(readFileSync(url));
const { guestName } = await import("./names.js");
console.log(readFileSync(0, "utf8").trim().split("\n").map(guestName).join("\n"));`

// namesOnPage returns the names that the English page gives to guests.
func namesOnPage(t *testing.T, keys []types.PublicKey) []string {
	t.Helper()

	suitetest.FullOnly(t, "JavaScript") // the first tier must not depend on the host's version of Node
	suitetest.DependOnSources(t, "node/web")
	if _, err := exec.LookPath("node"); err != nil {
		suitetest.SkipMissing(t, "node is not installed: install Node 26.2 or later")
	}

	dir := t.TempDir()
	for _, part := range []string{"client", "page"} {
		if err := os.CopyFS(dir, os.DirFS("../../../node/web/"+part)); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.WriteFile(filepath.Join(dir, "package.json"), []byte(`{"type": "module"}`), 0o600); err != nil {
		t.Fatal(err)
	}

	var input, stderr strings.Builder
	for _, key := range keys {
		fmt.Fprintln(&input, key)
	}

	node := exec.CommandContext(t.Context(), "node", "--input-type=module", "--eval", printNames)
	node.Dir = dir
	node.Stdin = strings.NewReader(input.String())
	node.Stderr = &stderr

	output, err := node.Output()
	names := strings.Split(strings.TrimSpace(string(output)), "\n")
	if err != nil || len(names) != len(keys) {
		t.Fatalf("node printed %d names for %d keys: %v\n%s", len(names), len(keys), err, &stderr)
	}

	return names
}

func TestGuestsHaveTheNamesOfThePage(t *testing.T) {
	keys := []types.PublicKey{{}, {0xff, 0xff, 0xff, 0xff}}
	for i := range 1000 {
		keys = append(keys, types.PublicKey(types.SumHash(fmt.Append(nil, i))))
	}

	for i, name := range namesOnPage(t, keys) {
		winner := message.Winner{Height: 1, Guest: true, Key: keys[i]}
		s := quickstart(1)
		s.Status.Winners[0].Validator = conditions.WinnerName(winner)

		want := name + " (guest " + keys[i].Short() + ")"
		for _, text := range []string{FormatBlock(winner, 0), sendMessages(newModel(nil), s).render()} {
			if !strings.Contains(text, want) {
				t.Fatalf("%q is missing in\n%s", want, text)
			}
		}
	}
}
