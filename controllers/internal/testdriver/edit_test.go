package testdriver

import (
	"encoding/json"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// The dry run of a later step needs the items that earlier steps add.
func TestEditsAccumulateByName(t *testing.T) {
	network := &unstructured.Unstructured{Object: map[string]any{}}
	for _, edit := range []string{
		`{"validators": [{"name": "a", "region": "lab"}], "regions": [{"name": "lab", "roundTrips": {"europe": "1ms"}}]}`,
		`{"validators": [{"name": "b", "stake": 2}], "regions": [{"name": "moon"}, {"name": "lab", "roundTrips": {"japan": "2ms"}}]}`,
	} {
		if err := addEdit(network, []byte(edit)); err != nil {
			t.Fatal(err)
		}
	}

	const want = `{"regions":[{"name":"lab","roundTrips":{"europe":"1ms","japan":"2ms"}},{"name":"moon"}],` +
		`"validators":[{"name":"a","region":"lab"},{"name":"b","stake":2}]}`
	if got, _ := json.Marshal(network.Object["spec"]); string(got) != want {
		t.Errorf("the edits add up to %s", got)
	}
}
