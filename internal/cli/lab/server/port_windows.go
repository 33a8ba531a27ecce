package server

// isReserved is always false: on Windows, closed connections keep no server from listening.
func isReserved(int) bool { return false }
