// Package oserror recognizes errors whose numbers differ between operating systems.
package oserror

import (
	"errors"
	"runtime"
	"syscall"
)

// Errors of Windows sockets. There, syscall.EADDRINUSE is an invented value that no call returns.
const (
	wsaeacces     syscall.Errno = 10013 // another program has the port exclusively, or Hyper-V reserves it
	wsaeaddrinuse syscall.Errno = 10048
)

// AddressInUseError is a message for users that replaces the error of the operating system.
type AddressInUseError string

func (e AddressInUseError) Error() string { return string(e) }

// IsAddressInUse reports whether listening failed because the port is taken.
func IsAddressInUse(err error) bool { return isAddressInUse(err, runtime.GOOS) }

func isAddressInUse(err error, system string) bool {
	if errors.As(err, new(AddressInUseError)) {
		return true
	}
	if system == "windows" {
		return errors.Is(err, wsaeaddrinuse) || errors.Is(err, wsaeacces)
	}

	return errors.Is(err, syscall.EADDRINUSE)
}
