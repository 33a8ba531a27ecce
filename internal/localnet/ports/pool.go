package ports

// Pool hands out free ports of Loopback to programs that will listen on them. No network chooses these ports until the
// pool is closed. It must not be used concurrently.
type Pool struct{ reserved reservations }

// NewPool returns a pool, which the caller must close.
func NewPool() *Pool { return &Pool{reserved: reservations{}} }

// Take returns a port that it has not returned before.
func (p *Pool) Take() (int, error) {
	a := &probe{taken: map[int]bool{}, reserved: p.reserved}
	defer a.release()

	return a.listenFree(Loopback)
}

// Close releases the ports.
func (p *Pool) Close() { p.reserved.releaseExcept(nil) }
