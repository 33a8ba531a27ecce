package nodestatus_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/node/health/nodestatus"
	"github.com/posnet/posnet/node/rpc/message"
)

func TestEachNodeWithoutSpaceGetsItsRemedy(t *testing.T) {
	bounded := message.Disk{Bound: 100, Bounded: true}
	healthy := &message.Status{Name: "alice", Disk: bounded, Warning: "bob is jailed"}
	if err := nodestatus.CheckSpace(healthy); err != nil {
		t.Fatal(err)
	}

	err := nodestatus.CheckSpace(healthy,
		&message.Status{Name: "bob", RejectsRecords: true, Disk: message.Disk{Bound: 100}},
		&message.Status{Name: "carol", RejectsRecords: true, Disk: bounded},
		&message.Status{Name: "dave", VolumeFull: true, Disk: bounded},
	)
	if err == nil {
		t.Fatal("three nodes without space cause no error")
	}

	for name, wantsSize := range map[string]bool{"bob": false, "carol": true, "dave": true} {
		_, rest, isNamed := strings.Cut(err.Error(), name)
		remedy, _, _ := strings.Cut(rest, ";")
		if !isNamed || strings.Contains(remedy, "storage.size") != wantsSize || strings.Contains(err.Error(), healthy.Name) {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
