package plan

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
)

func TestStepThatChangesOnlyImagesIsRefused(t *testing.T) {
	network, err := manifest.Read("alpha.yaml", strings.NewReader(`apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: alpha}
spec:
  validators: [{name: alice, stake: 2}, {name: bob, stake: 1, image: own}]
`))
	if err != nil {
		t.Fatal(err)
	}

	for edit, isRefused := range map[string]bool{
		`{"image": "new"}`: true,
		`{"validators": [{"name": "alice", "image": "new"}]}`:             true,
		`{"validators": [{"name": "alice", "stake": 2, "image": "new"}]}`: true,
		`{"validators": [{"name": "bob", "image": ""}]}`:                  true,
		`{"validators": [{"name": "alice", "stake": 3, "image": "new"}]}`: false,
		`{"validators": [{"name": "carol", "stake": 1, "image": "new"}]}`: false,
		`{"image": "new", "builder": {"interval": "200ms"}}`:              false,
		`{"validators": [{"name": "alice", "stake": 2}]}`:                 false,
	} {
		step := v1alpha1.TestStep{Name: "canary", Apply: &runtime.RawExtension{Raw: []byte(edit)}}
		err := CheckTest(&v1alpha1.PosTest{Spec: v1alpha1.PosTestSpec{Network: "alpha", Steps: []v1alpha1.TestStep{step}}}, network)

		if (err != nil) != isRefused || (isRefused && !strings.Contains(err.Error(), `step "canary"`)) {
			t.Errorf("%s: got the error %v", edit, err)
		}
	}
}
