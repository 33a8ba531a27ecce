package main

import (
	"io/fs"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/config/samples"
	"github.com/posnet/posnet/internal/localnet/screen"
	"github.com/posnet/posnet/internal/localnet/watch"
	"github.com/posnet/posnet/internal/manifest"
)

// The commands in the help of the live screen reach a network with its own directory and ports.
func TestAdviceOfTheScreen(t *testing.T) {
	t.Parallel()

	project := newProject(t)
	project.writeNetwork("posnet.yaml", "own", onDemand)
	project.run("sed 's/enabled: false/enabled: true/' posnet.yaml >own.yaml")

	var node watch.Node
	node.Address = project.prints(upInBackground+" -f own.yaml", `ws://(\S+)/ws`)
	m, err := manifest.Load(filepath.Join(project.program.Dir, "own.yaml"))
	if err != nil {
		t.Fatal(err)
	}

	var model tea.Model = screen.New("own", filepath.Join(project.program.Dir, ".posnet", "own"), nil, time.Now())
	for _, event := range []tea.Msg{
		tea.WindowSizeMsg{Width: 1000, Height: 50},
		&watch.Snapshot{Network: watch.Network{Manifest: m, Nodes: []watch.Node{node}}},
		tea.KeyPressMsg{Code: '?', Text: "?"},
	} {
		model, _ = model.Update(event)
	}
	help := ansi.Strip(model.View().Content)

	other := project.in("../other").with("POSNET_DIR=elsewhere")
	for _, tt := range []struct{ advice, effect string }{
		{`(posnet status.*)`, "^own "},
		{`(posnet mint dev0 100.*)`, "in block"},
		{`(posnet send --from dev0 --to dev1 50.*)`, "in block"},
		{`(posnet logs.*) prints the logs`, "node started"},
	} {
		match := regexp.MustCompile(tt.advice).FindStringSubmatch(help)
		if match == nil {
			t.Fatalf("no %s in\n%s", tt.advice, help)
		}
		other.prints(match[1], tt.effect)
	}
}

// Each command on the first screen succeeds, whatever the accounts and the builder rule are.
func TestFirstScreen(t *testing.T) {
	t.Parallel()

	networks := []string{
		"single --spec 'builder: {when: manual}'",
		"single --spec 'ledger: {devAccounts: {count: 1, balance: 7}}'",
		"single --spec '{ledger: {devAccounts: null}, faucet: {maxAmount: 7}}'",
		"single --spec '{ledger: {devAccounts: null}, faucet: {enabled: false}}'",
	}
	files, _ := fs.Glob(samples.Files, "*.yaml") // the pattern is valid
	for _, file := range files {
		networks = append(networks, strings.TrimSuffix(file, ".yaml"))
	}

	for _, network := range networks {
		t.Run(network, func(t *testing.T) {
			project := newProject(t)
			project.run("posnet init " + network)
			m, err := manifest.Load(filepath.Join(project.program.Dir, "posnet.yaml"))
			if err != nil {
				t.Fatal(err)
			}

			var node watch.Node
			node.Address = project.prints(upInBackground+" --console-port 0", `ws://(\S+)/ws`)
			model, _ := screen.New(m.Name, "", nil, time.Now()).Update(&watch.Snapshot{
				Network: watch.Network{Manifest: m, Nodes: []watch.Node{node}},
				Status:  v1alpha1.PosNetworkStatus{Phase: v1alpha1.PhaseRunning},
			})

			text := ansi.Strip(model.View().Content)
			commands := regexp.MustCompile(`(?m)^   posnet .*`).FindAllString(text, -1)
			if len(commands) == 0 {
				t.Errorf("no command in\n%s", text)
			}
			for _, command := range commands {
				project.prints(command, "block")
			}
		})
	}
}
