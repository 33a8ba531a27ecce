// Package freeport allocates TCP ports for tests. Several networks can run at the same time, and
// the port of a killed node is still free when it restarts.
package freeport

import (
	"fmt"
	"math/rand/v2"
	"net"
	"strconv"
)

const (
	// minPort and maxPort are below the ephemeral ports. Otherwise an outgoing connection could
	// occupy the port of a restarting node. They are above the free ports of internal/localnet/ports, which
	// does not know which blocks are reserved.
	minPort, maxPort = 25_088, 32_768
	// Max is the maximum number of consecutive ports: four for each of fifteen nodes.
	Max = 63
	// maxAttempts limits the search. On any machine most of these ports are free.
	maxAttempts = 200
)

// Block is a range of free ports of 127.0.0.1. This package does not allocate them again until
// Release.
type Block struct {
	lock  net.Listener // on the port below the range, reserves the block
	first int
	size  int
	rest  *Block // the ports after the first Max, or nil
}

// Allocate returns a block of n ports. The first Max of them are consecutive.
func Allocate(n int) (*Block, error) {
	if n < 1 {
		return nil, fmt.Errorf("cannot allocate %d ports: a block has at least 1", n)
	}

	b, err := allocateRange(min(n, Max))
	if err != nil || n <= Max {
		return b, err
	}

	if b.rest, err = Allocate(n - Max); err != nil {
		b.Release()
		return nil, err
	}

	return b, nil
}

func allocateRange(n int) (*Block, error) {
	for range maxAttempts {
		slot := rand.IntN((maxPort - minPort) / (Max + 1))
		b := &Block{first: minPort + slot*(Max+1) + 1, size: n}
		if b.tryBind() {
			return b, nil
		}
	}
	return nil, fmt.Errorf("found no %d consecutive free ports between %d and %d", n, minPort, maxPort)
}

func (b *Block) tryBind() bool {
	var err error
	if b.lock, err = net.Listen("tcp", localAddress(b.first-1)); err != nil {
		return false
	}
	for i := range b.size {
		l, err := net.Listen("tcp", b.Address(i))
		if err != nil {
			b.Release()
			return false
		}
		l.Close()
	}
	return true
}

// Address returns host:port of the i-th port, from 0.
func (b *Block) Address(i int) string {
	if i >= b.size && b.rest != nil {
		return b.rest.Address(i - b.size)
	}
	if i < 0 || i >= b.size {
		panic(fmt.Sprintf("freeport: port %d is outside of a block of %d", i, b.size))
	}
	return localAddress(b.first + i)
}

// Release makes the ports available again.
func (b *Block) Release() {
	b.lock.Close()
	if b.rest != nil {
		b.rest.Release()
	}
}

func localAddress(port int) string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(port)) }
