package nettest

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/posnet/posnet/internal/manifest"
)

// The facts themselves have scenarios in package scenarios.
func TestDefaultsMatchTheSchema(t *testing.T) {
	n, err := manifest.Read("net", strings.NewReader(`{apiVersion: posnet.dev/v1alpha1, kind: PosNetwork,
  metadata: {name: net}, spec: {validators: [{name: alice, stake: 1000}], staking: {}}}`))
	if err != nil {
		t.Fatal(err)
	}
	spec, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&n.Spec)
	if err != nil {
		t.Fatal(err)
	}

	for _, s := range []setting{
		blockReward, epochBlocks, unbondingBlocks, doubleSignSlash, downtimeSlash, windowBlocks, minSigned, jailBlocks,
	} {
		want, _, err := unstructured.NestedInt64(spec, strings.Split(s.path, ".")...) // a zero is omitted
		if err != nil || s.byDefault != want {
			t.Errorf("%s: the default is %d, want %d (%v)", s.path, s.byDefault, want, err)
		}
	}
}
