package manifest

import (
	"slices"
	"strings"
	"testing"
)

func TestNoticesOfWhatOnlyAClusterRejects(t *testing.T) {
	const text = manifestHeader + "  validators: [{name: a, stake: 1, storage: {size: 1Mi}}]\n---\n" +
		stepHeader + "    name: join\n    apply: {validators: [{name: b, stake: 1, storage: {size: 2Mi}}]}\n"

	o := &Objects{}
	if err := o.parse("m.yaml", []byte(text)); err != nil {
		t.Fatal(err)
	}

	want := []string{
		`m.yaml:1: a cluster would reject PosNetwork alpha: spec.validators[0].storage.size: "1Mi" is invalid`,
		`m.yaml:7: a cluster would reject PosTest t: after step "join", spec.validators[1].storage.size: "2Mi" is invalid`,
	}
	if got := o.Unused(o.Networks[0], o.Tests[0]); !slices.EqualFunc(got, want, strings.HasPrefix) {
		t.Errorf("got the notices\n%s", strings.Join(got, "\n"))
	}
}
