package brokenapp_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/freeport"
)

// TestContact checks which ways to reach a node count as having met a fault.
func TestContact(t *testing.T) {
	const met = `command +exit code 0 after \S+; met the faults of "fault"$`
	type row struct {
		client, fault string
		code          int
		want          string
	}

	app := buildApp(t)
	runAll(t, map[string]row{
		"a silent websocket":    {"TestListen", "disconnect: [carol]", 0, met},
		"a node that is killed": {"TestListen", "stop: [alice]", 0, met},
		"HTTP at a fixed port":  {"TestPoll", "disconnect: [carol]", 0, met},
		"the console":           {"TestConsole", "disconnect: [carol]", 0, met},
		"a node that refuses":   {"TestRefused", "stop: [alice]", 0, `^Passed`},
		"a node that was down":  {"TestOnlyBeforeAndAfter", "stop: [alice]", 0, `\ds; ran while a node that it uses was down`},
		"not during the fault":  {"TestOnlyBeforeAndAfter", "stop: [carol]", 3, `^Error: .*had no connection during "fault"`},
	}, func(t *testing.T, r row) {
		ports, err := freeport.Allocate(4)
		check(t, err)
		defer ports.Release()

		api, console := ports.Address(0), ports.Address(3)
		port := func(address string) string { return strings.TrimPrefix(address, "127.0.0.1:") }

		testRun{
			spec: "steps: [{name: calm, for: 1s}, {name: fault, for: 3s, " + r.fault + "}]",
			env:  []string{"API=" + api, "CONSOLE=" + console},
			args: []string{
				"--api-port", port(api), "--console-port", port(console), "--ready-line", "^ready",
				"--", app, "-test.run=" + r.client,
			},
		}.expect(t, r.code, r.want)
	})
}
