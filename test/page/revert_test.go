package page_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/posnettest"
)

func TestPageFollowsRevert(t *testing.T) {
	t.Parallel()

	p := newTab(t)
	program, err := programtest.Build(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	network := posnettest.Start(t, posnettest.Program(program), posnettest.Spec("builder: {when: manual}"))
	network.Mine(2)
	saved := network.Checkpoint()
	network.Mine(5)

	p.open(strings.TrimSuffix(strings.Replace(network.URLs[0], "ws:", "http:", 1), "ws"))
	p.awaitText(`Height\s+7\s`)
	p.click("Get tokens")
	p.awaitText("From the faucet")

	network.Revert(saved)
	p.awaitText("went back to a checkpoint")
	p.assertNoText("From the faucet")
	p.visit("")
	p.awaitText(`Height\s+2\s`)

	network.Mine(1)
	p.awaitText(`Height\s+3\s`)
	p.keepPicture("reverted")
}
