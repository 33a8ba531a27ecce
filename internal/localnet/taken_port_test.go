package localnet

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/localnet/logs"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/internal/localnet/validator"
)

func TestValidatorReportsTakenPort(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	mustRun(t, testRunOptions(t, dir, testManifest(t, "[{name: a, stake: 5}]", ""), 1))
	dir = filepath.Join(dir, "alpha", "a")

	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()

	ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
	defer cancel()

	for _, port := range []string{"p2p", "api", "console", "metrics"} {
		listen := map[string]string{"p2p": "127.0.0.1:0", "api": "127.0.0.1:0", "console": "127.0.0.1:0", "metrics": "127.0.0.1:0"}
		listen[port] = taken.Addr().String()
		setListenAddresses(t, state.NodeFiles(dir).Config, listen)

		var start validator.StartError
		err := new(validator.Runner).Run(ctx, dir, logs.NewStderrWriter(io.Discard, "a", func(logs.Warning) {}), func(int) {})
		if !errors.As(err, &start) || !start.IsPortTaken() {
			t.Fatalf("%s: got %v, want a taken port", port, err)
		}
		if !strings.Contains(err.Error(), "another program") {
			t.Errorf("%s: validator.Program would not recognize %q", port, err)
		}
	}
}

func setListenAddresses(t *testing.T, path string, listen map[string]string) {
	t.Helper()

	var config map[string]any
	data, err := os.ReadFile(path)
	if err := errors.Join(err, json.Unmarshal(data, &config)); err != nil {
		t.Fatal(err)
	}

	config["listen"] = listen
	data, err = json.Marshal(config)
	if err := errors.Join(err, os.WriteFile(path, data, 0o600)); err != nil {
		t.Fatal(err)
	}
}
