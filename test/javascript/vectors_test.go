package javascript_test

import (
	"encoding/json"
	"strconv"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/manifest/topology"
)

func TestVectors(t *testing.T) {
	t.Parallel()
	dir := newDirectory(t)

	labels := map[string]string{}
	for _, label := range []string{"", "tea", "cafe", "cocoa", "dev0", " Tea ", "茶", "🍵", "a\x00b"} {
		labels[label] = client.AccountOf(label).String()
	}

	devs := map[string]string{}
	for _, i := range []int{0, 10, topology.MaxDevAccounts - 1} {
		devs["dev"+strconv.Itoa(i)] = topology.DevKey(i).Public().String()
	}

	accounts, err := json.Marshal(map[string]any{"labels": labels, "devs": devs})
	check(t, err)
	write(t, dir, "accounts.json", string(accounts))
	write(t, dir, "records.json", read(t, "../../node/types/testdata/vectors-v2.json"))

	mustRun(t, dir, nil, "node", "--test-reporter=spec", "vectors.test.js")
}
