package docs_test

import (
	"os"
	"testing"
)

// TestStakingCommands runs the commands of staking.md in their order, in an empty directory.
func TestStakingCommands(t *testing.T) {
	text, err := os.ReadFile("staking.md")
	if err != nil {
		t.Fatal(err)
	}

	s := &shell{t: t, program: buildPosnet(t, t.TempDir()), dir: t.TempDir()}
	defer s.stopNetwork()

	count := 0
	for _, block := range shellBlock.FindAllSubmatch(text, -1) {
		for _, line := range posnetLine.FindAllSubmatch(block[1], -1) {
			count++
			s.execute(string(line[1]))
		}
	}

	if count < 8 {
		t.Errorf("staking.md has %d posnet commands, want at least 8", count)
	}
}
