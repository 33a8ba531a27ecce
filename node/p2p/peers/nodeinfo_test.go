package peers

import (
	"reflect"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/types"
)

func TestNodeInfoEncoding(t *testing.T) {
	i := NodeInfo{Version: "v1.2.3", Connected: []types.PublicKey{{1}, {2}}}
	if got, err := DecodeNodeInfo(i.Encode()); err != nil || !reflect.DeepEqual(got, i) {
		t.Errorf("decoded %+v, %v", got, err)
	}
	i.Version = strings.Repeat("x", 1000)
	if got, err := DecodeNodeInfo(i.Encode()); err != nil || len(got.Version) != maxVersionBytes {
		t.Errorf("a long version: %+v, %v", got, err)
	}
	for _, raw := range []string{"", "\x00\x00\x00\xff", "\x00\x00\x00\x00\x00\x00\x00\xff"} {
		if _, err := DecodeNodeInfo([]byte(raw)); err == nil {
			t.Errorf("%q is accepted", raw)
		}
	}
}
