package docs_test

import (
	"regexp"
	"strings"
	"testing"
)

// outputRule describes what a documented command prints.
type outputRule struct {
	command string // matches the whole command, without "posnet"
	output  string // matches a part of the output; ${1} is the first group of the command
}

const (
	committed = `: record [0-9a-f]{64} in block [1-9]\d*$`
	blockLine = `height \d+  winner \w+  round \d+  \d+ records?  hash [0-9a-f]{8}.*\n`
)

// outputRules are for the commands whose output the pages describe in words. The first rule that matches applies.
var outputRules = []outputRule{
	{`init.* -f (\S+)`, `^wrote ${1}: run it with posnet up -f ${1}$`},
	{`init (double-sign)`, `^wrote ${1}.yaml: run it with posnet test -f ${1}.yaml$`},
	{`init.*`, `^wrote posnet.yaml: run it with posnet up$`},

	{`up --reset -- posnet send.*`, `(?s)dev: deleted from .*^sent 50 tokens from dev0 to dev1` + committed},
	{`up --detach -o json`, `(?s)"networkId": "[0-9a-f]{64}"(.*"url": "ws://[^"]+",\s+"running": true){4}`},
	{`up.*`, `^network \w+ is ready at ws://`},
	{`down`, `^network \w+ is stopped: `},
	{`reset`, `^network dev has a new chain$`},
	{`snapshot save (\w+) > \S+`, `^saved .* as ${1}$`},
	{`reset --snapshot \S+`, `^network dev has a new chain`},
	{`stop (\S+)`, `^${1} is stopped$`},
	{`start (\S+)`, `^${1} is started$`},
	{`fault (partition \S+) --for 30s`, `^${1} for 30s: no group has a quorum`},
	{`fault list`, `^partition \S+ +Active `},
	{`fault clear`, `^the network has no faults$`},
	{`logs (\w+) --tail (\d+)`, `\A(.* ${1}: .*\n){${2}}\z`},
	{`status`, `(?s)^NETWORK +HEIGHT .* yes$.*^alice +30+ .*^bob +270* .*^carol +230* .*^dave +20+ `},
	{`watch --count (\d+)`, `\A(` + blockLine + `){${1}}\z`},

	{`send --from (\S+) --to (\S+) (\d+)`, `^sent ${3} tokens? from ${1} to ${2}` + committed},
	{`send .* --data order-17`, `^sent 50 tokens and 8 bytes of data from dev0 to dev1` + committed},
	{`send --from (\S+) --data .*`, `^sent 0 tokens and \d+ bytes of data from ${1} to ${1}` + committed},
	{`send .* (\d+) -o json`, `(?s)"id".*"state": "committed".*"height".*"sender".*"receiver".*"amount": ${1},.*"networkId"`},
	{`mint (\S+) (\d+)`, `^minted ${2} tokens for ${1}` + committed},
	{`balance dev1`, `\A1000050\n\z`},
	{`history dev1 .*`, `transfer +dev0 +dev1 +50 .* "order-17"\n.* transfer +dev0 +dev1 +50 .* -\n\z`},
	{`history label:cocoa`, `\AHEIGHT .*\n1 .* transfer +dev0 +\S+ +1 .*\n\z`},

	{`key new (\w+)`, `^key ${1} has the account [0-9a-f]{64} `},
	{`key list`, `^mine +[0-9a-f]{64}$`},
	{`key export \w+`, `\A[0-9a-f]{64}\n\z`},

	{`delegate --from (\w+) --to (\w+) (\d+)`, `^delegated ${3} tokens of ${1} to ${2}` + committed + `\n.* epoch ends `},
	{`delegations dev0`, `^VALIDATOR +STATE +BONDED +PENDING +EXITING +UNBONDING\ndave +\w+ +(0 +1000+|[1-9]\d{3,} +0) `},
	{`events --account dev0`, `\AHEIGHT +AGE +KIND .*\n.* deposit +delegate +dave +1000000 of dev0 `},
	{`events --kind .* -o json`, `(?s)"events": \[.*"complete": true`},
	{`undelegate --from (\w+) --validator (\w+) (\w+)`, `^undelegated ${3}( \d+)? tokens of ${1} from ${2}` + committed},

	{`call .*"winners".*`, `^\{"status":200,.*"winners":\[\{"height":2,.*\{"height":1,`},
	{`call .*"merge".*`, `^\{"status":202,`},
	{`call .*"pool".*`, `^\{"status":200,.*"pool":\[\{[^}]*"amount":10000,[^}]*\}\]`},

	{`test .*--random.* --seed (\d+)`, `(?s)^test random-${1}: .* in the simulator.*^Passed: `},
	{`test -f outage.yaml .*--seeds (\d+)`, `^Passed: .*\b${1} `},
	{`test -f outage.yaml .*`, `(?s)^  Passed  one away .*^  Passed  no quorum .*^  Passed  recovery .*^Passed: `},
	{`test -f double-sign.yaml`, `(?s)^  Passed  dave signs twice .*^  Passed  both lose 5 % .*^Passed: `},
}

// checkOutput compares the output of a command with the one that its page shows, or else with a rule.
func checkOutput(t *testing.T, c documentedCommand, output string) {
	t.Helper()

	if c.shown != "" {
		if !matchesShown(c.shown, output) || !hasShownAmount(c, output) {
			t.Errorf("posnet %s prints\n%s\nbut the page shows\n%s", c.line, output, c.shown)
		}
		return
	}

	for _, rule := range outputRules {
		command := regexp.MustCompile("^" + rule.command + "$")
		if !command.MatchString(c.line) {
			continue
		}

		want := command.ReplaceAllString(c.line, rule.output)
		if !regexp.MustCompile("(?m)" + want).MatchString(output) {
			t.Errorf("posnet %s prints\n%s\nwant a match of %s", c.line, output, want)
		}
		return
	}

	t.Errorf("posnet %s: show its output in a text block after it, or add it to outputRules. It prints\n%s", c.line, output)
}

// paidAmount matches the amount of a payment, or a balance. Unlike other numbers, they are the same in each run.
var paidAmount = regexp.MustCompile(`(?m)^(?:sent|minted|delegated) \d+ |\A\d+\z`)

func hasShownAmount(c documentedCommand, output string) bool {
	want := paidAmount.FindString(strings.TrimSpace(c.shown))

	return want == "" || want == paidAmount.FindString(strings.TrimSpace(output))
}
