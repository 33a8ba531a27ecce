//go:build !linux

package faults_test

import (
	"testing"

	"github.com/posnet/posnet/internal/testkits/processes"
)

// smallDisk is only available on Linux.
type smallDisk struct{}

func mountDisk(*testing.T, *processes.Process) (*smallDisk, bool) { return nil, false }

func (*smallDisk) leave()       {}
func (*smallDisk) fill()        {}
func (*smallDisk) free()        {}
func (*smallDisk) remount(bool) {}
