package python_test

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/topologytest"
)

// findPython returns an interpreter that has the package cryptography. Debian installs it for its own only.
func findPython(t *testing.T) string {
	for _, python := range []string{"python3", "/usr/bin/python3"} {
		if exec.Command(python, "-c", "import cryptography").Run() == nil {
			return python
		}
	}

	suitetest.SkipMissing(t, "no python3 has the package cryptography: on Debian, install python3-cryptography")

	return ""
}

func TestSend(t *testing.T) {
	python := findPython(t)
	suitetest.DependOnSources(t, "examples/python", "client/python")

	design, err := topologytest.Sample("dev")
	if err != nil {
		t.Fatal(err)
	}
	design.Spec.Ledger.MaxDataBytes = new(int32(16))
	node := inprocess.Start(t, design, 0).Nodes[0]
	address := node.Addresses().API

	send := func(url, args string) (output string, exitCode int) {
		cmd := exec.CommandContext(t.Context(), python, strings.Fields("send.py "+args)...)
		cmd.Env = append(os.Environ(), "POSNET_URL="+url, "PYTHONDONTWRITEBYTECODE=1")
		out, _ := cmd.CombinedOutput()

		return string(out), cmd.ProcessState.ExitCode()
	}

	for args, want := range map[string]string{
		"dev0 dev1 9007199254740991":    "dev0 has ",
		"dev0 dev1 0":                   "amount is 0",
		"dev0 bob 1":                    "not a dev account",
		"dev0 dev1 1 seventeen-letters": "ledger.maxDataBytes",
	} {
		if out, code := send(address, args); code != 1 || !strings.Contains(out, want) {
			t.Errorf("%s: got exit code %d and %q, want %q", args, code, out, want)
		}
	}

	guide, _ := os.ReadFile("../../docs/build.md")
	documented := regexp.MustCompile(`(?m)^python3 examples/python/send.py (.+)$`).FindSubmatch(guide)
	if documented == nil {
		t.Fatal("build.md does not run the example")
	}

	receiver, _ := client.ParseAccount("dev1")
	for i, test := range []struct {
		url, args, data string
		amount          uint64
	}{
		{address, string(documented[1]), "order-17", 5},
		{"ws://" + address + "/ws", "dev0 " + receiver.String() + " 7", "", 7},
		{"http://" + address + "/", "dev42 dev1 0 茶\xff", "茶\xff", 0},
	} {
		out, code := send(test.url, test.args)
		history, err := node.Dial().History(t.Context(), receiver, client.HistoryArgs{})
		if code != 0 || err != nil || len(history.Records) != i+1 {
			t.Fatalf("%s: got exit code %d, %q, %d records, %v", test.args, code, out, len(history.Records), err)
		}

		r := history.Records[0].Record
		if r.Amount != test.amount || string(r.Data) != test.data || !strings.Contains(out, r.ID().String()) {
			t.Errorf("%s: printed %q for %+v", test.args, out, r.Record)
		}
	}
}
