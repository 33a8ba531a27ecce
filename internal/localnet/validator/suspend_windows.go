package validator

// WhileSuspended returns ErrUnavailable, because Windows has no SIGSTOP.
func WhileSuspended([]Suspendable, func() error) error { return ErrCannotSuspend }
