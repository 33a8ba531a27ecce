package main

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/programtest"
)

// access is how a command uses its network.
type access int

const (
	usesNode  access = iota + 1 // through the client API
	mines                       // through the directory, also in a test
	readsLogs                   // also of a stopped network
	controls                    // a test refuses it
	ends                        // likewise; it also works on a stopped network
	saves                       // likewise, and it leaves the network running
	starts                      // a test refuses it for a chain of the developer
	selectsNone
)

// commandRow is an example of a command. If it has a rejection, that text proves that it has reached a network.
type commandRow struct {
	access          access
	args, rejection string
}

var commandRows = map[string]commandRow{
	"balance":       {access: usesNode, args: "dev0"},
	"block":         {access: usesNode},
	"call":          {access: usesNode, args: "--fail status"},
	"delegate":      {usesNode, "--from dev0 --to alice 5", "staking"},
	"delegations":   {usesNode, "dev0", "staking"},
	"events":        {access: usesNode},
	"history":       {access: usesNode, args: "dev0"},
	"load":          {usesNode, "--rate 1 --for 1s", "faucet"},
	"mint":          {usesNode, "dev0 1", "faucet"},
	"proof":         {usesNode, strings.Repeat("a", 64), "record"},
	"resolve":       {usesNode, `--from dev0 "$PENDING"`, "another network"},
	"send":          {access: usesNode, args: "--from dev0 --to dev1 1"},
	"snapshot save": {access: usesNode},
	"status":        {access: usesNode},
	"undelegate":    {usesNode, "--from dev0 --validator alice 5", "staking"},
	"verify":        {access: usesNode},
	"watch":         {access: usesNode, args: "--count 1"},

	"mine": {access: mines},
	"logs": {access: readsLogs},

	"fault censor":     {controls, "unknown", "alice"},
	"fault clear":      {access: controls},
	"fault cut":        {controls, "unknown:", "alice"},
	"fault delay":      {controls, "1s unknown", "alice"},
	"fault disconnect": {controls, "unknown", "alice"},
	"fault equivocate": {controls, "unknown", "alice"},
	"fault list":       {access: controls},
	"fault partition":  {controls, "unknown", "alice"},
	"fault stop":       {controls, "unknown", "alice"},
	"fault wipe":       {controls, "unknown", "alice"},
	"fault withhold":   {controls, "unknown", "alice"},
	"set":              {access: controls, args: "'validators: [{name: alice, stake: 1}]'"},
	"start":            {controls, "unknown", "alice"},
	"stop":             {controls, "unknown", "alice"},

	"checkpoint delete": {saves, "unknown", "no checkpoint"},
	"checkpoint list":   {access: saves},
	"checkpoint save":   {access: saves},
	"revert":            {saves, "unknown", "no checkpoint"},

	"down":  {access: ends},
	"reset": {access: ends},

	"up":   {access: starts, args: "--reset" + freePorts + " -- true"},
	"fork": {access: starts, args: `"$POSNET_URL" --network tested --name own --reset --until height=1`},

	"completion": {access: selectsNone},
	"help":       {access: selectsNone},
	"init":       {access: selectsNone},
	"manual":     {access: selectsNone},
	"node":       {access: selectsNone},
	"key":        {access: selectsNone},
	"lab":        {access: selectsNone},
	"test":       {access: selectsNone},
	"version":    {access: selectsNone},
}

// forCommands visits the examples of the commands with some kinds of access.
func forCommands(kinds []access, visit func(line string, row commandRow)) {
	for _, name := range slices.Sorted(maps.Keys(commandRows)) {
		if row := commandRows[name]; slices.Contains(kinds, row.access) {
			visit("posnet "+name+" "+row.args, row)
		}
	}
}

func TestEveryCommandHasARowForSelection(t *testing.T) {
	var found []string
	groups := []string{"", "fault ", "snapshot ", "checkpoint "}
	for _, group := range groups {
		args := append(strings.Fields("__complete "+group), "")
		for line := range strings.Lines(programtest.Program{}.MustRun(t, args...)) {
			if name, _, isCommand := strings.Cut(line, "\t"); isCommand && !slices.Contains(groups, name+" ") {
				found = append(found, group+name)
			}
		}
	}

	slices.Sort(found)
	if rows := slices.Sorted(maps.Keys(commandRows)); !slices.Equal(found, rows) {
		t.Errorf("the commands are\n%q\nbut commandRows has\n%q", found, rows)
	}
}
