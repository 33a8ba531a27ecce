package main

import (
	"regexp"
	"testing"
)

// Builder rules.
const (
	onDemand = "pool.size >= 1"
	steadily = onDemand + " || idle >= duration('300ms')"
)

const (
	upInBackground = "posnet up --detach" + freePorts
	refusalOfTest  = "runs within posnet test"
)

// withPending adds the argument of resolve, which only a payment without an outcome provides.
func withPending(s shell) shell {
	const pay = `sh -c 'until posnet send --from dev0 --to dev1 1 --timeout 300ms -o json | grep pending; do :; done'`

	other := s.in("../other")
	other.writeNetwork("posnet.yaml", "other", "manual")

	return s.with("PENDING=" + other.prints("posnet up"+freePorts+" -- "+pay, `"pending": "(.*)"`))
}

// expectReached runs commands that must reach a network. With --network, those that use a node fail on any other.
func expectReached(s shell, name string, kinds ...access) {
	forCommands(kinds, func(line string, row commandRow) {
		if row.access == usesNode || row.access == readsLogs {
			line += " --network " + name
		}
		s.expect(row.rejection == "", line, row.rejection)
	})
}

func TestSelectionInAProject(t *testing.T) {
	withOwnPorts(t, func(t *testing.T) {
		project := withPending(newProject(t))
		below := project.in("src/app")
		project.writeNetwork("own.yaml", "own", steadily)

		address := project.prints(upInBackground+" -f own.yaml", `ws://\S+/ws`)
		project.run("posnet mine")
		project.fails("posnet up -f own.yaml", "already running at "+address)
		for _, s := range []shell{project, below} {
			expectReached(s, "own", usesNode, mines, readsLogs, controls, saves)
			s.prints("posnet status", address)
			s.prints("posnet status -o json", address)
		}

		for _, reset := range []string{"posnet reset", "posnet set --reset 'logLevel: warn'"} {
			id := project.networkID()
			flag := below.fails(reset, "to delete its chain, add (--network .*)")
			project.prints("posnet call status", id)

			below.run(reset + " " + flag)
			if project.networkID() == id {
				t.Errorf("%q has kept the chain", reset)
			}
		}

		for _, s := range []shell{below, project} {
			up := s.prints("posnet down", "the next (.*) continues")
			forCommands([]access{usesNode, mines, controls}, func(line string, _ commandRow) {
				s.fails(line, "start network own with "+regexp.QuoteMeta(up)+"$")
			})
			expectReached(s, "own", readsLogs, saves)
		}

		project.within("posnet up -f own.yaml"+freePorts, func(s shell) {
			s.run("posnet mine")
			expectReached(s.in("../other"), "own", usesNode, mines, readsLogs, controls, saves)
		})
	})
}

func TestSelectionWithinATest(t *testing.T) {
	withOwnPorts(t, func(t *testing.T) {
		project := withPending(newProject(t))
		project.writeNetwork("posnet.yaml", "own", onDemand)
		project.writeNetwork("tested.yaml", "tested", steadily)
		project.writeNetwork("helper.yaml", "helper", onDemand)
		project.write("test.yaml", "{apiVersion: posnet.dev/v1alpha1, kind: PosTest, metadata: {name: calm}, spec: {network: tested}}")

		project.run("posnet up --detach; posnet mine") // on the default port
		head := project.prints("posnet call status", `"headHash":"\w+"`)

		project.within("posnet test -f tested.yaml -f test.yaml", func(s shell) {
			expectRefusals := func(s shell, kinds ...access) {
				forCommands(kinds, func(line string, _ commandRow) { s.fails(line, refusalOfTest) })
			}

			s.run("posnet mine")
			expectReached(s, "tested", usesNode, mines, readsLogs)
			expectRefusals(s, controls, ends, saves, starts)

			for _, other := range []shell{s.in("src"), s.in("../other"), s.with("POSNET_DIR=.posnet"), s.with("POSNET_URL=")} {
				other.prints("posnet mine; posnet status", "^tested ")
				expectRefusals(other, ends)
			}

			inCluster := s.with("POSNET_TEST_DIR=")
			expectRefusals(inCluster, ends)
			inCluster.fails("posnet mine", "kubectl posnet")

			// The helpers for tests clear these variables. A script may also start a network next to the developer's.
			for _, dir := range []string{"tmp", "."} {
				helper := s.in(dir).with("POSNET_DIR=", "POSNET_URL=", "POSNET_URLS=", "FILE="+project.program.Dir+"/helper.yaml")
				helper.run(upInBackground + ` -f "$FILE"`)
				helper.prints("posnet reset; posnet mine; posnet status", "^helper +1 ")
				helper.fails("posnet reset own", "own")
				helper.prints("posnet down; posnet reset", "deleted the chain of network helper")
			}

			// A start with --dir leaves the chain the developer's.
			s.prints("posnet call status --dir .posnet", head)
			s.run("posnet down --dir .posnet; posnet up --dir .posnet -- true")
			s.fails("posnet reset own", refusalOfTest)
			expectRefusals(s, starts)
		})

		project.prints("posnet up -- posnet call status", head)
	})
}

func TestSelectionNextToOtherNetworks(t *testing.T) {
	withOwnPorts(t, func(t *testing.T) {
		project := newProject(t)
		project.writeNetwork("posnet.yaml", "own", onDemand)
		project.run(upInBackground)

		// A command names the network in the home directory, but does not choose it.
		home := project.in("..")
		home.writeNetwork("posnet.yaml", "home", onDemand)
		home.run("posnet up --detach")
		unrelated := home.in("unrelated")
		unrelated.fails("posnet reset home", "there is no network")
		unrelated.run("posnet mine " + unrelated.fails("posnet down", "use that of a parent directory with (--dir .+)"))

		// Outside a project, commands use the default port. In a subdirectory, they use the network of the project.
		below := project.in("src")
		unrelated.prints("posnet status", "^home ")
		below.prints("posnet status", "^own ")
		below.fails("posnet status --network home", "requires home")

		// A symbolic link leads to the project of its target. A repository is a project of its own.
		home.prints(`ln -s Bob*/src link; cd link; posnet down -o json`, `project/\.posnet/own"`)
		project.in("vendored").fails("mkdir .git; posnet down", "there is no network")

		// A network in a subdirectory hides that of the project, unless it has failed to start.
		below.fails("posnet up --detach --sample dev", "9000")
		below.prints("posnet down", "network own ")
		up := below.prints(upInBackground+" -f ../../posnet.yaml", "Warning: .* is stopped: start it with (.*)")
		below.prints("posnet down", "network home ")
		below.prints(up+" -- posnet status", "^own ")
	})
}

func TestAdviceContinuesTheChain(t *testing.T) {
	t.Parallel()

	const show = " -- posnet call status"

	for name, tt := range map[string]struct{ start, then string }{
		"built-in":               {start: "posnet up"},
		"built-in, then a file":  {"posnet up", "cp *.yaml posnet.yaml"},
		"sample":                 {start: `posnet up --sample staking --spec "staking: {epochBlocks: 7}"`},
		"file":                   {start: "posnet up -f *.yaml"},
		"deleted file":           {"posnet up -f *.yaml", "rm *.yaml"},
		"standard input":         {start: "cat *.yaml | posnet up -f -"},
		"posnet.yaml":            {start: "mv *.yaml posnet.yaml; posnet up"},
		"replaced posnet.yaml":   {"mv *.yaml posnet.yaml; posnet up", "rm posnet.yaml; posnet init"},
		"file, an older release": {"posnet up -f *.yaml", "rm -f .posnet/*/start.json"},
	} {
		t.Run(name, func(t *testing.T) {
			project := newProject(t)
			project.writeNetwork("it's $my.yaml", "own", onDemand)
			id := project.prints(tt.start+freePorts+show, idPattern)
			project.run(tt.then)

			project.run(`mv "$PWD" ../moved`)
			project = project.in("../moved")

			// Each run records its own arguments, so both commands are printed first.
			below := project.in("src")
			fromBelow := below.fails("posnet mine", "start network .* with (posnet up.*)")
			fromProject := project.prints("posnet down", "the next (.*) continues")
			if t.Failed() {
				return
			}

			project.prints(fromProject+freePorts+show, id)
			below.prints(fromBelow+freePorts+show, id)
		})
	}
}

func TestAdviceOfUpAndReset(t *testing.T) {
	t.Parallel()

	project := newProject(t)
	project.writeNetwork("posnet.yaml", "usual", onDemand)
	project.writeNetwork("own.yaml", "own", steadily)

	up := project.prints("posnet up -f own.yaml --reset --until height=1"+freePorts, "the next (.*"+freePorts+") continues")
	if t.Failed() {
		return
	}
	id := project.prints(up+" -- posnet call status --network own", idPattern)

	quoted := regexp.QuoteMeta(up)
	project.prints("posnet up"+freePorts+" -- true", "network own stays stopped: start it with "+quoted+"$")
	project.prints("posnet up"+freePorts+" -- true", `\A\z`)
	project.prints(up+" -- posnet call status", id)

	project.fails("posnet reset own --snapshot own.yaml", quoted+"$")
	project.prints("posnet reset own", "the next "+quoted+" starts")
}
