package network_test

import (
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/node/rpc/message"
)

// Both are loopback addresses. Only Linux has them without further setup.
const (
	greedyDevice = "127.0.0.2"
	classmate    = "127.0.0.3"
)

// One device fills the draw at other validators than that of the class. A class behind one address does the same.
func TestOneAddressFillsDraw(t *testing.T) {
	t.Parallel()
	const places = 6

	for name, guestsByNode := range map[string][]int{"one host": {0, 6}, "several hosts": {0, 4, 2}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			design := newSampleDesign(t, "classroom")
			design.Spec.Console.MaxGuests = places
			n := inprocess.Start(t, design, 0)
			alice, bob := n.Nodes[0], n.Nodes[1]

			for i, guests := range guestsByNode {
				for range guests {
					if err := joinFrom(t, greedyDevice, n.Nodes[i]); err != nil {
						t.Fatal(err)
					}
				}
			}
			awaitGuests(t, n, places)

			for _, refusal := range []string{fmt.Sprint(joinFrom(t, classmate, alice)), joinConsole(t, alice)} {
				if !strings.Contains(refusal, bob.Name) || strings.Contains(refusal, greedyDevice) {
					t.Errorf("the refusal must name %s, and no address: %s", bob.Name, refusal)
				}
			}

			await.NoError(t, "the log names the address", func() error {
				lines := bob.Log.Find(fullDrawMessage)
				if len(lines) == 0 || lines[0]["address"] != greedyDevice {
					return fmt.Errorf("it has %v", lines)
				}
				return nil
			})

			// The first remedy: the host knows the address, and makes room.
			if err := joinFrom(t, classmate, bob); err != nil {
				t.Errorf("at %s: %v", bob.Name, err)
			}

			// The second one.
			bob.Stop()
			bob.Start()
			await.NoError(t, "the restart has freed a place", func() error { return joinFrom(t, classmate, alice) })
		})
	}
}

const fullDrawMessage = "one address holds several places in the full draw: restart this validator to remove its guests"

// joinFrom takes a lease at a node.
func joinFrom(t *testing.T, source string, node *inprocess.Node) error {
	t.Helper()

	probe, err := net.Listen("tcp", source+":0")
	if err != nil {
		t.Skipf("this host lacks the address %s: %v", source, err)
	}
	probe.Close()

	from := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(source)}}
	dialer := websocket.Dialer{NetDialContext: from.DialContext}
	conn, _, err := dialer.DialContext(t.Context(), "ws://"+node.Addresses().API+"/ws", nil)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()

	var response struct {
		Status int
		Error  string
	}
	request := `{"op":"join","args":{"balance":10,"bpm":70,"lease":true}}`
	if err := errors.Join(conn.WriteMessage(websocket.TextMessage, []byte(request)), conn.ReadJSON(&response)); err != nil {
		t.Fatal(err)
	}

	if response.Status != message.StatusOK {
		return errors.New(response.Error)
	}
	return nil
}

// joinConsole returns the dialogue of a guest that the line console refuses.
func joinConsole(t *testing.T, node *inprocess.Node) string {
	t.Helper()

	conn, err := net.Dial("tcp", node.Addresses().Console)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(await.Timeout))

	fmt.Fprint(conn, "10\n70\n")
	dialogue, err := io.ReadAll(conn)
	if err != nil {
		t.Fatal(err)
	}

	_, refusal, _ := strings.Cut(string(dialogue), "You cannot take part")
	return refusal
}
