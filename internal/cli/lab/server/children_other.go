//go:build !linux

package server

// killMarked does nothing. On Windows, no child can leave the job of its parent. On macOS, a daemon survives.
func killMarked(string) {}
