package posnettest_test

import (
	"bufio"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/freeport"
	"github.com/posnet/posnet/internal/testkits/programtest"
	"github.com/posnet/posnet/posnettest"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestOnlyDisposableNetworksOmitSyncs(t *testing.T) {
	t.Parallel()

	for name, tt := range map[string]struct {
		flags, variable string // WORK is the working directory, and OTHER another one
		syncs           bool
	}{
		"disposable":           {"--tethered", "WORK", false},
		"no variable":          {"--tethered", "", true},
		"inherited by mistake": {"--tethered", "OTHER", true},
		"stored elsewhere":     {"--tethered --dir=OTHER", "WORK", true},
		"not tethered":         {"--detach", "WORK", true},
	} {
		t.Run(name, func(t *testing.T) {
			posnet := programtest.Program{Path: "posnet", Dir: t.TempDir()}
			paths := strings.NewReplacer("WORK", posnet.Dir, "OTHER", t.TempDir())
			posnet.Env = []string{"POSNET_DISPOSABLE_DIR=" + paths.Replace(tt.variable)}

			if count := countSyncs(t, posnet, paths.Replace(tt.flags)); (count != "0") != tt.syncs {
				t.Errorf("the node has synced %s times", count)
			}
		})
	}
}

// countSyncs starts a network of one node, and returns its metric.
func countSyncs(t *testing.T, posnet programtest.Program, flags string) string {
	ports, err := freeport.Allocate(1)
	check(t, err)
	t.Cleanup(ports.Release)
	_, port, _ := strings.Cut(ports.Address(0), ":")
	check(t, os.WriteFile(filepath.Join(posnet.Dir, "posnet.yaml"), []byte(solo), 0o600))

	up := posnet.Command(t.Context(), strings.Fields("up --api-port=0 --p2p-port=0 --console-port=0 --metrics-port="+port+" "+flags)...)
	tether, err := up.StdinPipe()
	check(t, err)
	stdout, err := up.StdoutPipe()
	check(t, err)

	check(t, up.Start())
	posnet.DownAtCleanup(t)
	defer func() {
		io.WriteString(tether, "\n")
		tether.Close()
		check(t, up.Wait())
	}()
	_, err = bufio.NewReader(stdout).ReadString('\n')
	check(t, err)

	response, err := http.Get("http://" + ports.Address(0) + "/metrics")
	check(t, err)
	defer response.Body.Close()
	metrics, err := io.ReadAll(response.Body)
	check(t, err)

	match := regexp.MustCompile(`\nposnet_disk_syncs_total (\d+)`).FindSubmatch(metrics)
	if match == nil {
		t.Fatalf("no count of syncs in %s", metrics)
	}
	return string(match[1])
}

func TestDisposableNetworkSurvivesKills(t *testing.T) {
	t.Parallel()

	network := posnettest.Start(t, posnettest.Sample("staking"), posnettest.Spec("builder: {when: manual}"))
	height := network.Mine(5)
	for _, name := range network.Validators {
		network.Stop(name)
	}
	for _, name := range network.Validators {
		network.Start(name)
	}

	if next := network.Mine(1); next != height+1 {
		t.Errorf("block %d follows block %d", next, height)
	}
}
