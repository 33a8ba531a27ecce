package cli

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/topologytest"
)

func TestLoadSendsData(t *testing.T) {
	t.Parallel()

	design, err := topologytest.Sample("single")
	must(t, err)
	design.Spec.Builder.When = "pool.size >= 1"
	design.Spec.Faucet.Enabled = new(true)
	design.Spec.Ledger.MaxDataBytes = new(int32(33))

	url := inprocess.Start(t, design, 0).Nodes[0].Addresses().API
	run := func(line string) (string, error) {
		return posnet(t.Context(), append(strings.Fields(line), "--url", url)...)
	}

	if _, err := run("load --data-bytes 34"); !strings.Contains(fmt.Sprint(err), "ledger.maxDataBytes of this network is 33") {
		t.Errorf("with too much data, got %v", err)
	}

	_, err = run("load --data-bytes 33 --rate 20 --for 300ms")
	must(t, err)

	blocks, err := run("call blocks start=0")
	must(t, err)
	if !regexp.MustCompile(`"data": ?"[0-9a-f]{66}"`).MatchString(blocks) {
		t.Errorf("no transfer has 33 bytes of data:\n%s", blocks)
	}
}
