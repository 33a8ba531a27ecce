package testdriver

import (
	"encoding/json"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/types"
)

// With another hash, a restored copy of a stored test would repeat its faults.
func TestHashOfAStoredTestStays(t *testing.T) {
	const ofRelease = `{"network":"alpha","load":{"rate":20},"steps":[{"name":"down","stop":["dave"],"for":"1m0s"}]}`

	test := &v1alpha1.PosTest{Name: "stored"}
	if err := json.Unmarshal([]byte(ofRelease), &test.Spec); err != nil {
		t.Fatal(err)
	}

	stored := types.SumHash([]byte("stored"), []byte(ofRelease))
	if got := testHash(test); got != stored {
		t.Errorf("the hash is %v, want %v", got, stored)
	}
	if test.Spec.Load.Image = "own"; testHash(test) == stored {
		t.Error("a test with another generator has the same hash")
	}
}
