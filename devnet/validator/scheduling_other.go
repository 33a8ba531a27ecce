//go:build !linux

package validator

// apply only calls start: the settings exist on Linux.
func (scheduling) apply(start func() error) error { return start() }
