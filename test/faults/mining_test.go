package faults_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/releasetest"
)

// A proposer of 0.2.0 would keep its pace, and count slow validators as absent.
func TestMiningRefusesOldNode(t *testing.T) {
	node := installNode(t, installProgram(t), releasetest.V020)

	sh := &shell{t: t, dir: t.TempDir()}
	out := sh.run("posnet up --api-port 0 --p2p-port 0 --console-port 0 --metrics-port 0 --node dave=%s -- "+
		"sh -c '! posnet mine 5 && posnet stop dave && posnet mine 1'", node)

	if !strings.Contains(out.stderr, "the node of dave is too old") || !strings.Contains(out.stdout, "mined block 1\n") {
		t.Error(out)
	}
}
