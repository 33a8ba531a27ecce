package mining

import (
	"testing"

	"github.com/posnet/posnet/node/rpc/message"
)

func TestStrandedArchiveIsNotAwaited(t *testing.T) {
	r := &run{progress: Progress{Target: 99}}

	for _, archive := range []*message.ArchiveStatus{{}, {MissingTo: 50}} {
		seen := observation{{status: &message.Status{Height: 99}}, {status: &message.Status{Height: 5, Archive: archive}}}
		if isDone, err := r.checkLagging(seen); isDone != archive.IsStranded() {
			t.Errorf("with the archive %+v, done is %v: %v", archive, isDone, err)
		}
	}
}
