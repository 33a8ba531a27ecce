package suspend

// During returns ErrUnavailable, because Windows has no SIGSTOP.
func During([]Process, func() error) error { return ErrUnavailable }
