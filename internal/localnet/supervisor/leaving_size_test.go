package supervisor

import (
	"errors"
	"os"
	"testing"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/state"
)

// A validator must keep voting until it has left, and the manifest no longer has its size.
func TestLeavingValidatorKeepsLargerSize(t *testing.T) {
	dir, err := state.Open(t.TempDir(), "alpha")
	if err != nil {
		t.Fatal(err)
	}
	defer dir.Close()

	for name, size := range map[string]uint64{"large": 3 << 30, "small": 1 << 30} {
		if err := errors.Join(os.Mkdir(dir.NodeDir(name), 0o700), dir.WriteSize(name, size)); err != nil {
			t.Fatal(err)
		}
	}

	spec := &v1alpha1.PosNetworkSpec{Storage: v1alpha1.Storage{Size: resource.MustParse("2Gi")}}
	overrides := leavingOverrides(dir, spec, []string{"large", "small"})
	if size := overrides["large"].Storage.Size; size == nil || size.Value() != 3<<30 {
		t.Errorf("the larger size has become %v", size)
	}
	if size := overrides["small"].Storage.Size; size != nil {
		t.Errorf("the size %v replaces the larger one of the network", size)
	}
}
