package oserror

import (
	"net"
	"testing"
)

func TestIsAddressInUse(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()

	for address, want := range map[string]bool{l.Addr().String(): true, "127.0.0.1:99999": false} {
		if _, err := net.Listen("tcp", address); IsAddressInUse(err) != want {
			t.Errorf("IsAddressInUse(%v) is not %v", err, want)
		}
	}
}
