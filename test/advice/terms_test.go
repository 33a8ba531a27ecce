package advice

import (
	"regexp"
	"strings"
	"testing"
)

// hostCalledNode matches what can only be said of a machine. A node is a validator or a full node.
var hostCalledNode = regexp.MustCompile(strings.Join([]string{
	`Kubernetes node`,
	`\b(on|off|drain|drain of|heartbeat of|shut) (the |that )?node( %| down| instead|$)`,
	`\bnodes? [^.:]*(is being drained|may still run|has its volume|takes its pod|runs a validator)`,
	`drain a node|nodes? of (the|this|your) cluster`,
	`(read|lost|emptier) nodes?\b`,
}, "|"))

func TestMessagesCallAMachineAHost(t *testing.T) {
	const kindUp = "hack/kind/main.go" // the README runs it

	for _, m := range append(productMessages(t), goMessages(t, kindUp, read(t, kindUp))...) {
		if phrase := hostCalledNode.FindString(m.text); phrase != "" {
			t.Errorf(`%s: %q: write "host" for a machine of the cluster`, m.place, phrase)
		}
	}
}
