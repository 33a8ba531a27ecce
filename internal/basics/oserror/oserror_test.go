package oserror

import (
	"net"
	"os"
	"syscall"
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

func TestNumbersOfWindows(t *testing.T) {
	const inUse, denied, notAvailable = 10048, 10013, 10049

	for number, want := range map[syscall.Errno]bool{inUse: true, denied: true, notAvailable: false} {
		err := &net.OpError{Op: "listen", Err: os.NewSyscallError("bind", number)}
		if isAddressInUse(err, "windows") != want || isAddressInUse(err, "linux") {
			t.Errorf("error %d: want %v on Windows, and false on Linux", number, want)
		}
	}
}
