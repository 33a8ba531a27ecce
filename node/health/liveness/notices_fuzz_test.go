package liveness_test

import (
	"reflect"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/nettest/testfault"
	"github.com/posnet/posnet/node/config/faultfile"
	"github.com/posnet/posnet/node/health/liveness"
)

func FuzzParseNotice(f *testing.F) {
	for _, kind := range testfault.Kinds {
		f.Add(kind.Field + " " + kind.Command.Example)
	}
	f.Add("cut a,b:c :d e:")
	f.Add("partition a,b c")

	f.Fuzz(func(t *testing.T, text string) {
		got := liveness.ParseNotice(strings.Join(strings.Fields(text), " "))
		fault, err := testfault.Parse(text)
		if err != nil {
			return
		}

		rule := fault.Rule()
		want := faultfile.Fault{Disconnect: rule.Disconnect, Cut: rule.Cut, Withhold: rule.Withhold}
		if fault.Field == testfault.Stop {
			want.Stop = fault.Validators
		}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%q: got %+v, want %+v", text, got, want)
		}
	})
}
