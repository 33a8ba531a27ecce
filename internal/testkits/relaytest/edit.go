package relaytest

// Edit decides what happens to a frame. A relay calls it concurrently for different connections.
type Edit func(frame []byte) Action

// Action is the result of an Edit.
type Action struct {
	frame    []byte
	forwards bool
	closes   bool
}

// Forward passes a frame on, which may differ from the original.
func Forward(frame []byte) Action { return Action{frame: frame, forwards: true} }

// ForwardAndClose passes a frame on as the last one of its connection.
func ForwardAndClose(frame []byte) Action { return Action{frame: frame, forwards: true, closes: true} }

// Drop loses the frame, and leaves the connection open. To a client, the node seems to hang.
func Drop() Action { return Action{} }

// Close loses the frame, and closes the connection.
func Close() Action { return Action{closes: true} }

// Observe returns an Edit that changes nothing. Each frame waits until see has returned.
func Observe(see func(frame []byte)) Edit {
	return func(frame []byte) Action {
		see(frame)
		return Forward(frame)
	}
}

func (e Edit) apply(frame []byte) Action {
	if e == nil {
		return Forward(frame)
	}
	return e(frame)
}
