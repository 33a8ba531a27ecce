package page_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/node/rpc/message"
)

// TestAdviceActsOnTheShownNetwork follows the commands of the first screen with the real program.
func TestAdviceActsOnTheShownNetwork(t *testing.T) {
	t.Parallel()

	const settings = ` --spec "{builder: {when: manual}, console: {enabled: true, guests: true}, validators: [{name: alice, stake: 1}]}"`
	const freePorts = " --detach --api-port=0 --p2p-port=0 --console-port=0 --metrics-port=0"

	for name, commands := range map[string]struct{ init, up string }{
		"the built-in network": {up: "up" + settings},
		"a sample":             {up: "up --sample classroom" + settings},
		"a manifest":           {init: "init classroom", up: "up -f posnet.yaml"},
	} {
		t.Run(name, func(t *testing.T) {
			p, l := newTab(t), newLesson(t, "teach.md")
			l.commands = nil // the page has the commands of this test
			if commands.init != "" {
				l.run(commands.init)
				l.edit("posnet.yaml", "pool.size >= 3", "manual")
			}
			l.run(commands.up + freePorts)
			shown := l.awaitStatus("the node responds", func(s message.Status) bool { return s.Voting }).NetworkID

			l.open(p, "127.0.0.1")
			l.run(p.awaitText(`posnet (mine [^\n]+)`)[1])
			mined := l.awaitHeight(50)

			var advice string
			p.await("the page advises", `document.querySelector(".invitation code")`)
			p.must(`return document.querySelector(".invitation code").innerText`, &advice)
			advice = strings.Replace(advice, "0.0.0.0", "127.0.0.1", 1) // a test admits no other hosts

			// Advice is a whole command, or an addition to the user's.
			command, isWhole := strings.CutPrefix(advice, "posnet ")
			if !isWhole {
				command = commands.up + " " + advice
			}
			l.run("down")
			l.run(command + freePorts)

			s := l.awaitStatus("the node responds", func(s message.Status) bool { return s.Voting })
			if s.NetworkID != shown || s.Height < mined {
				t.Errorf("%q leads to the network %v at height %d, want %v at %d", advice, s.NetworkID, s.Height, shown, mined)
			}
		})
	}
}
