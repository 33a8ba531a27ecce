package install_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/basics/release"
)

// packageManager has the commands with which a team uses one.
type packageManager struct {
	name, spec, script       string // spec is its own package, and script its path below node_modules
	add, reinstall, runsNode string
}

var packageManagers = []packageManager{
	{"npm10", "npm@10.9.3", "npm/bin/npm-cli.js", "install", "ci", "exec -- node"},
	{"pnpm", "pnpm@9.15.9", "pnpm/bin/pnpm.cjs", "add", "install --frozen-lockfile", "node"},
	{"yarn", "@yarnpkg/cli-dist@4.9.2", "@yarnpkg/cli-dist/bin/yarn.js", "add", "install --immutable", "node"},
}

// testUniversal follows the manual's advice for a team. It needs the packages of testOtherPlatforms.
func (c checkout) testUniversal(t *testing.T) {
	c.mustRun(t, "node", "hack/page/pack.mjs", release.Version, "dist/extra", "universal")

	for _, m := range packageManagers {
		t.Run(m.name, func(t *testing.T) {
			tools := t.TempDir()
			c.mustRun(t, "npm", "install", "--prefix", tools, "--prefer-offline", "--ignore-scripts", "--no-audit", m.spec)
			manager := func(args string) []string {
				return append([]string{"node", filepath.Join(tools, "node_modules", m.script)}, strings.Fields(args)...)
			}

			user := newUser(t, "node", "sed", "dirname", "uname") // the commands of pnpm are scripts
			user.env = append(user.env, "YARN_ENABLE_NETWORK=0", "YARN_ENABLE_TELEMETRY=0")
			user.copyTestdata(t, "start.cjs")
			writeFile(t, filepath.Join(user.dir, "package.json"), "{}")
			for _, file := range []string{npmUniversal, npmClient} {
				writeFile(t, filepath.Join(user.dir, file), readFile(t, filepath.Join(c.dir, "dist/extra", file)))
			}

			user.mustRun(t, manager(m.add+" ./"+npmUniversal+" ./"+npmClient)...)
			user.mustRun(t, manager(m.reinstall)...)

			user.sendTransfer(t, manager("exec -- posnet")...)
			user.mustFail(t, "unknown command", manager("exec -- posnet nosuch")...)
			user.mustRun(t, manager(m.runsNode+" start.cjs")...)
			if m.name != "yarn" { // only Yarn can resolve its packages
				user.mustRun(t, "node", "start.cjs")
				user.checkLostRunBit(t, manager("exec -- posnet --version")...)
			}
		})
	}
}

// checkLostRunBit damages the programs of posnet-universal, as some archives of a CI cache do.
func (s shell) checkLostRunBit(t *testing.T, command ...string) {
	t.Helper()

	programs, err := filepath.Glob(filepath.Join(s.dir, "node_modules/posnet-universal/*/posnet"))
	check(t, err)
	for _, program := range programs {
		check(t, os.Chmod(program, 0o644))
	}

	s.mustFail(t, "make that file executable", command...)
	s.mustFail(t, "make that file executable", "node", "start.cjs")
}
