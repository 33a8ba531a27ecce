//go:build !linux

package validator

import "time"

// withTimerSlack only calls start: the setting exists on Linux.
func withTimerSlack(_ time.Duration, start func() error) error { return start() }
