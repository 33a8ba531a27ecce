// writers/reset.sh adds this file and move_test.go to the tests of a release's package controllers/test/apiserver.
package apiserver

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
)

// The operator stops when it has deleted two of the four claims. The same edit changes the genesis.
func TestWriteReset(t *testing.T) {
	const deletedClaims = 2

	r, _ := startHostedNetwork(t)

	var claims atomic.Int32
	r.requests.setFailure(func(q *http.Request) int {
		if q.Method == http.MethodDelete && strings.Contains(q.URL.Path, "/persistentvolumeclaims/") {
			claims.Add(1)
		}

		if q.Method != http.MethodGet && claims.Load() > deletedClaims {
			return http.StatusServiceUnavailable
		}
		return 0
	})

	old := r.get("alpha").Status.NetworkID
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) {
		s.Reset = &v1alpha1.Reset{NetworkID: old}
		s.Ledger.MaxDataBytes = new(int32(64))
	})
	r.await("alpha", "the deletion has begun", func(*v1alpha1.PosNetwork) bool { return claims.Load() > deletedClaims })
	r.stop()
	r.saveObjects()
}
