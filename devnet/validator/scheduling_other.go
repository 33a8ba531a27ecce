//go:build !linux

package validator

// withBatchScheduling only calls start: the settings exist on Linux.
func withBatchScheduling(start func() error) error { return start() }
