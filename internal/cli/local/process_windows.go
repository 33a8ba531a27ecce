package local

import (
	"syscall"

	"golang.org/x/sys/windows"
)

// detachedAttributes give a process a hidden console of its own. Without any console, each validator would
// open a window.
func detachedAttributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{CreationFlags: windows.CREATE_NEW_PROCESS_GROUP | windows.CREATE_NO_WINDOW}
}

// withholdDescriptors has nothing to do: a child process inherits only the handles that it is given.
func withholdDescriptors([]string) {}
