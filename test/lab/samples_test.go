package lab_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/posnettest"
)

func TestClassroomSample(t *testing.T) {
	suitetest.FullOnly(t, slowReason)
	t.Parallel()

	network := posnettest.Start(t, posnettest.Manifest(read(t, "../../config/samples/classroom.yaml")))
	url := network.URLs[0]
	network.Mine(110) // more than a page

	for earlier := range 3 {
		t.Run(fmt.Sprint(earlier, " earlier records"), func(t *testing.T) {
			addRecords(t, url, earlier)
			if out := expectUnmet(t, "", url, patient); !strings.Contains(out, "a node of the posnet network classroom") {
				t.Error("the check does not say that the server is a node")
			}
		})
	}

	// Only a websocket can subscribe, so the error shows that a node still gets its requests over HTTP.
	out, errs, _ := posnet(t, "call", "--url", url, `{"op":"subscribe","args":{"topics":["winners"]}}`)
	if !strings.HasPrefix(url, "ws://") || !strings.HasPrefix(out, `{"status":4`) {
		t.Errorf("call --url %s printed %s%s", url, out, errs)
	}
}

func TestSpanSample(t *testing.T) {
	suitetest.FullOnly(t, slowReason)
	t.Parallel()

	manifest := patch{"'3m'", "'" + spanSeconds + "s'"}.apply(t, read(t, "../../config/samples/span.yaml"))
	network := posnettest.Start(t, posnettest.Manifest(manifest))

	expectUnmet(t, "", network.URLs[0], patient, "--span="+spanSeconds+"s")
}
