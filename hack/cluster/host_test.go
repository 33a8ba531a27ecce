package cluster

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

func TestDockerAdvice(t *testing.T) {
	suitetest.DependOnSources(t)

	for name, tt := range map[string]struct{ program, script, advice string }{
		"running":   {"docker", "exit 0", ""},
		"stopped":   {"docker", "exit 1", "start Docker"},
		"no access": {"docker", "echo permission denied >&2; exit 1", "group docker"},
		"missing":   {"other", "exit 0", "install Docker"},
		"podman":    {"podman", "exit 0", "CONTAINER_TOOL=podman"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			t.Setenv("PATH", dir)
			if err := os.WriteFile(filepath.Join(dir, tt.program), []byte("#!/bin/sh\n"+tt.script), 0o755); err != nil {
				t.Fatal(err)
			}

			err := new(Host).EnsureDocker(t.Context())
			if (err == nil) != (tt.advice == "") || err != nil && !strings.Contains(err.Error(), tt.advice) {
				t.Errorf("got the error %v, want the advice %q", err, tt.advice)
			}
		})
	}
}
