package write

import (
	"sync"
	"time"

	apitypes "k8s.io/apimachinery/pkg/types"
)

// BindingTime is enough for a moved node to bind its next volume, and for the list of free volumes to show that.
const BindingTime = 30 * time.Second

// FreeVolumeTurn keeps two networks from moving for the same free volume. The zero value is ready for concurrent use.
type FreeVolumeTurn struct {
	mu     sync.Mutex
	claim  apitypes.UID
	endsAt time.Time
}

// Take reports whether a claim may be deleted now.
func (t *FreeVolumeTurn) Take(claim apitypes.UID, now time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()

	if !now.Before(t.endsAt) {
		t.claim = claim
		t.endsAt = now.Add(BindingTime)
	}
	return t.claim == claim
}
