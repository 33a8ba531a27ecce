package faults_test

import (
	"path/filepath"
	"strings"
	"testing"
)

// A proposer of an earlier release would keep its pace, and count slow validators as absent.
func TestMiningRefusesOldNode(t *testing.T) {
	programs := installProgram(t)
	installOldNode(t, programs)

	sh := &shell{t: t, dir: t.TempDir()}
	out := sh.run("posnet up --api-port 0 --p2p-port 0 --console-port 0 --metrics-port 0 --node dave=%s -- "+
		"sh -c '! posnet mine 5 && posnet stop dave && posnet mine 1'", filepath.Join(programs, oldNodeProgram))

	if !strings.Contains(out.stderr, "the node of dave is too old") || !strings.Contains(out.stdout, "mined block 1\n") {
		t.Error(out)
	}
}
