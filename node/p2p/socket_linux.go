//go:build !race

package p2p

import (
	"io"
	"net"
	"os"
	"syscall"
	"unsafe"
)

// socket is a TCP connection whose reads and writes bypass Go's handling of system calls that may block.
//
// These calls never block, because the socket is nonblocking. Go would still wake its monitor thread for them. If the kernel
// runs the receiver of a vote first, that thread also moves the sender's goroutines to another thread.
//
// One read and one write may run at a time, which TLS ensures. The race detector needs the usual calls, since it derives
// the order of events from them.
type socket struct {
	*net.TCPConn
	raw         syscall.RawConn
	read, write socketCall
}

// socketCall holds the arguments and results of a system call, so that it needs no allocation.
type socketCall struct {
	name   string
	number uintptr
	try    func(fd uintptr) (isDone bool) // the method value of attempt

	buffer []byte
	count  int
	errno  syscall.Errno
}

// withDirectCalls returns a connection with cheaper reads and writes, or c itself if it is no TCP connection.
func withDirectCalls(c net.Conn) net.Conn {
	tcp, isTCP := c.(*net.TCPConn)
	if !isTCP {
		return c
	}
	raw, err := tcp.SyscallConn()
	if err != nil {
		return c
	}

	s := &socket{TCPConn: tcp, raw: raw}
	s.read = socketCall{name: "read", number: syscall.SYS_READ, try: s.read.attempt}
	s.write = socketCall{name: "write", number: syscall.SYS_WRITE, try: s.write.attempt}

	return s
}

func (s *socket) Read(p []byte) (int, error) {
	if len(p) == 0 {
		return 0, nil
	}

	n, err := s.read.run(s.raw.Read, p)
	if n == 0 && err == nil {
		return 0, io.EOF
	}
	return n, err
}

func (s *socket) Write(p []byte) (written int, err error) {
	for written < len(p) && err == nil {
		var n int
		n, err = s.write.run(s.raw.Write, p[written:])
		written += n
	}

	return written, err
}

// run makes the call for a buffer that is not empty. whenReady waits for the socket, and observes its deadline.
func (c *socketCall) run(whenReady func(func(uintptr) bool) error, buffer []byte) (int, error) {
	c.buffer = buffer
	err := whenReady(c.try)
	c.buffer = nil

	switch {
	case err != nil:
		return 0, err
	case c.errno != 0:
		return 0, &net.OpError{Op: c.name, Net: "tcp", Err: os.NewSyscallError(c.name, c.errno)}
	}
	return c.count, nil
}

// attempt reports false if the socket is not ready.
func (c *socketCall) attempt(fd uintptr) (isDone bool) {
	for {
		count, _, errno := syscall.RawSyscall(c.number, fd, uintptr(unsafe.Pointer(&c.buffer[0])), uintptr(len(c.buffer)))
		if errno != syscall.EINTR {
			c.count, c.errno = int(count), errno
			return errno != syscall.EAGAIN
		}
	}
}
