package main

import (
	"fmt"
	"strings"
	"testing"
)

func TestResetsNameTheCheckpoints(t *testing.T) {
	t.Parallel()

	project := newProject(t).with("POSNET_DIR=kept/calm")
	project.writeNetwork("posnet.yaml", "own", steadily)
	project.write("test.yaml", calmTest("own"))
	project.run(upInBackground)

	for _, line := range []string{
		"posnet reset",
		"posnet set --reset 'logLevel: warn'",
		"posnet down; posnet up --reset" + freePorts + " -- true",
		"posnet test -f posnet.yaml -f test.yaml --dir kept",
		"posnet reset",
	} {
		project.run("posnet checkpoint save prepared")
		project.prints(line, "^Warning: .*prepared")
		project.prints("posnet checkpoint list", "no checkpoints")
	}
}

// The clients of a validator that moves reach another node, or none.
func TestResetsNameTheValidatorsThatMove(t *testing.T) {
	t.Parallel()

	const three = `{apiVersion: posnet.dev/v1alpha1, kind: PosNetwork, metadata: {name: own}, spec: {ledger: {blockReward: 1},
  validators: [{name: alice, stake: 1}, {name: bob, stake: 1}, {name: carol, stake: 1}]}}`

	project := newProject(t)
	project.write("posnet.yaml", three)
	project.run(upInBackground)

	if out := project.run("posnet reset 2>&1"); strings.Contains(out, "Warning") {
		t.Errorf("no validator has moved, but the output is:\n%s", out)
	}

	// With another reward, the running chain cannot take the edit.
	project.write("posnet.yaml", strings.NewReplacer("{name: alice, stake: 1}, ", "", "blockReward: 1", "blockReward: 2").Replace(three))

	for _, c := range []struct{ line, moved string }{
		{"posnet reset", "bob"},
		{"posnet set --reset --remove bob", "carol"},
	} {
		url := project.prints(c.line, "^Warning: .*"+c.moved+` from \S+ to ([\d.:]+)`)
		project.prints("posnet call status --url "+url, `"name": ?"`+c.moved+`"`)
	}
}

func calmTest(network string) string {
	return fmt.Sprintf("{apiVersion: posnet.dev/v1alpha1, kind: PosTest, metadata: {name: calm}, spec: {network: %s}}", network)
}

func TestCommandsUseTheManifestOfTheProject(t *testing.T) {
	t.Parallel()

	project := newProject(t)
	project.writeNetwork("posnet.yaml", "own", steadily)
	below := project.in("web").with("TMPDIR=" + t.TempDir())

	below.prints("posnet test --simulate", "^test own")
	below.fails("posnet test -- false", "^test own")

	id := below.prints("posnet up"+freePorts+" -- posnet call status", idPattern)
	below.fails("posnet up --reset"+freePorts+" -- true", "^Error: --reset")
	below.run(upInBackground + "; test ! -e .posnet")
	if got := project.networkID(); got != id {
		t.Errorf("the project runs network %s, and its subdirectory has run %s", got, id)
	}
	below.run("posnet down")

	for _, network := range []string{"own", "dev"} {
		project.write("test.yaml", calmTest(network))
		below.prints("posnet test --simulate -f ../test.yaml", "network "+network)
	}
}

func TestCommandsRefuseAnotherProject(t *testing.T) {
	withOwnPorts(t, func(t *testing.T) {
		project := withPending(newProject(t))
		neighbor := project.in("../neighbor")
		project.writeNetwork("posnet.yaml", "same", steadily)
		neighbor.writeNetwork("posnet.yaml", "same", steadily)
		neighbor.run("posnet up --detach; posnet mine")

		balance := neighbor.run("posnet balance dev1")

		const refusal = "^Error: .*this project"
		project.in("src").fails("posnet balance dev0", refusal)

		// Until the project has a network of that name, the name means the neighbor's.
		project.run("posnet balance dev0 --network same")
		project.run("posnet up" + freePorts + " -- true")
		project.fails("posnet balance dev0 --network same", refusal)

		forCommands([]access{usesNode}, func(line string, _ commandRow) { project.fails(line, refusal) })
		if got := neighbor.run("posnet mine >&2; posnet balance dev1"); got != balance {
			t.Errorf("the neighbor's balance has changed from %s to %s", balance, got)
		}

		// A suspended network has the name of the one at the default port.
		pid := project.prints(upInBackground+" -o json", `"pid": (\d+)`)
		project.fails("kill -STOP "+pid+"; trap 'kill -CONT "+pid+"' EXIT; posnet balance dev0", "suspended")
		project.run("posnet down")

		// posnet up in a container is out of reach, but its network has a stored id.
		container := project.in("../container")
		container.run("mkdir -p .posnet/same; cp ../neighbor/.posnet/same/genesis.json .posnet/same")
		container.run("posnet call --fail status; posnet balance dev0")

		const onlyBalance = `\A\d+\n\z`
		project.prints("posnet balance dev0 --url 9000", onlyBalance)
		project.prints("posnet balance dev0 --network "+neighbor.networkID(), onlyBalance)
		project.in("../no project").prints("posnet balance dev0", onlyBalance)
	})
}

func TestPrintedDirectoriesAreAccepted(t *testing.T) {
	t.Parallel()

	project := withPending(newProject(t))
	project.writeNetwork("posnet.yaml", "own", steadily)
	project.writeNetwork("second.yaml", "second", onDemand)

	project.within("posnet up -f second.yaml"+freePorts, func(shell) {
		s := project.with("OWN=" + project.prints(upInBackground+" -o json", `"dir": "(.*)"`))
		s.run("posnet mine --network own")
		forCommands([]access{usesNode, mines, readsLogs, controls, saves}, func(line string, row commandRow) {
			s.expect(row.rejection == "", line+` --dir "$OWN"`, row.rejection)
		})

		s.fails(`posnet reset second --dir "$OWN"`, "own")
		s.prints(`POSNET_DIR=$OWN posnet down`, "network own ")
		s.fails(`posnet send --from dev0 --to dev1 1 --dir "$OWN"`, "start network own")
	})

	// The command connects, and fails at once.
	kept := project.fails("posnet test --dir kept -- posnet call --fail nothing", `(?s)skipped second halt.*logs and chains: (\S+)`)
	project.prints("posnet logs --dir "+kept, "node started")
	up := project.fails("posnet history dev0 --dir "+kept, "start network own with (.*)")
	project.prints(up+freePorts+" -- posnet mine", "mined")
	project.prints("posnet verify "+kept+"/..", "sound")
	project.prints("posnet up --dir "+kept+freePorts+" -- true", "^Warning: .*network own")
}

func TestErrorsAbbreviateOversizedArguments(t *testing.T) {
	t.Parallel()

	project := newProject(t).with("LONG=" + strings.Repeat("x", 100_000))
	project.writeNetwork("posnet.yaml", "own", onDemand)
	project.run(upInBackground)

	for _, args := range []string{
		"", "--", "stop ", "logs ", "down ", "fault stop ", "mine ", "verify ", "up -f ", "test -f ", "up -d --sample ",
		"send 1 --to dev0 --from ", "send 1 --from dev0 --to ", "resolve ",
	} {
		if text := project.fails("posnet "+args+"$LONG", "(?s).+"); len(text) > 2000 {
			t.Errorf("posnet %s: the error has %d bytes", args, len(text))
		}
	}
}

func TestPortInUseNamesItsNetwork(t *testing.T) {
	withOwnPorts(t, func(t *testing.T) {
		project := newProject(t)
		neighbor := project.in("../neighbor")
		project.writeNetwork("posnet.yaml", "own", onDemand)
		neighbor.writeNetwork("posnet.yaml", "forgotten", onDemand)
		neighbor.run("posnet up --detach")

		project.fails("posnet test --api-port 9000", "network forgotten")
		project.fails("posnet up --host 0.0.0.0 -- true", "network forgotten")
		project.run("posnet up " + project.fails("posnet up --detach", "add (--.*)") + " -- true")

		neighbor.run(project.fails("posnet up -- true", "run (.*) in its project"))
		project.run("posnet up -- true")
	})
}

// A running network writes advice for a user in another project, where a network has the same name.
func TestAdviceReachesTheNetworkFromAnotherProject(t *testing.T) {
	t.Parallel()

	project := newProject(t)
	neighbor := project.in("../neighbor").with("OWN=../Bob's project/.posnet")
	for _, s := range []shell{project, neighbor} {
		s.writeNetwork("posnet.yaml", "same", onDemand)
		s.run(upInBackground + "; posnet checkpoint save prepared")
		s.fails("posnet checkpoint save prepared", `"posnet checkpoint delete prepared"`)
	}

	neighbor.run(neighbor.fails(`posnet checkpoint save prepared --dir "$OWN"`, `run "(.*)"`))
	project.prints("posnet checkpoint list", "no checkpoints")

	project.writeNetwork("posnet.yaml", "renamed", onDemand)
	neighbor.run(neighbor.fails(`posnet reset --dir "$OWN"`, `(posnet down same(?: --dir '.*')?)`))
	project.fails("posnet mine", "no network is running")
	neighbor.run("posnet mine; posnet revert prepared")
}
