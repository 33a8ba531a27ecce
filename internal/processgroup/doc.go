// Package processgroup starts a program so that it can be stopped together with its child processes. It does not
// receive the Ctrl-C of the terminal. Except on Windows, it is killed if this process ends, even by SIGKILL.
package processgroup
