//go:build !unix

package suitetest

// startWatchdog does nothing: the suite needs a Unix shell.
func startWatchdog(string) error { return nil }
