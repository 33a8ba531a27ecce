package output

// IsInForeground is always true: a console sends Ctrl-C to all of its processes.
func IsInForeground() bool { return true }
