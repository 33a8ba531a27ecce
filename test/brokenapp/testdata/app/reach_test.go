package app

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
)

// The tests of this file reach alice in different ways.

func TestListen(t *testing.T) {
	c := must(client.Dial(t.Context(), urls[0], client.Options{}))
	defer c.Close()

	fmt.Println("ready")
	awaitClosingTime()
}

func TestConsole(t *testing.T) {
	conn := must(net.Dial("tcp", os.Getenv("CONSOLE")))
	defer conn.Close()
	must(conn.Read(make([]byte, 1)))

	fmt.Println("ready")
	awaitClosingTime()
}

func TestPoll(*testing.T) {
	go func() {
		for range time.Tick(100 * time.Millisecond) {
			must(getStatus())
		}
	}()

	fmt.Println("ready")
	awaitClosingTime()
}

func TestOnlyBeforeAndAfter(*testing.T) {
	must(getStatus())
	fmt.Println("ready")

	awaitClosingTime()
	must(getStatus())
}

func TestRefused(*testing.T) {
	fmt.Println("ready")
	for range time.Tick(50 * time.Millisecond) {
		conn, err := net.Dial("tcp", os.Getenv("API"))
		if err != nil {
			break
		}
		conn.Close()
	}

	awaitClosingTime()
	must(getStatus())
}

// getStatus uses a connection of its own, to a fixed port.
func getStatus() ([]byte, error) {
	c := http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	response := must(c.Get("http://" + os.Getenv("API") + "/status"))
	defer response.Body.Close()

	return io.ReadAll(response.Body)
}
