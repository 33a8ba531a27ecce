package rpc_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/rpc"
)

const mintArgs = `{"pool":[{"sender":"00000000-0000-0000-0000-000000000000",` +
	`"receiver":"bc70b89d-4521-454c-bebc-6c2456074bf2","amount":5}]}`

// operationsOf returns the operations that a node lists in its response to an unknown one.
func operationsOf(t *testing.T, url string) (names []string) {
	_, text := post(t, url, `{"op":"?"}`, nil)
	for _, match := range regexp.MustCompile(`\\"(\w+)\\"`).FindAllStringSubmatch(text, -1) {
		names = append(names, match[1])
	}
	if len(names) == 0 {
		t.Fatalf("no operations in %s", text)
	}

	return names
}

func TestRoutesRespondLikeTheRoot(t *testing.T) {
	url := "http://" + serve(t, newFakeBackend(), rpc.Options{}) + "/an/ingress/"

	for _, op := range operationsOf(t, url) {
		for _, args := range []string{
			`null`, `{}`, ` {"limit": 1} `, `{"limit":-1}`, `{"limit":1,"limit":2}`, `{"height":1}`, `{"pool":[]}`,
			`{"account":"bc70b89d-4521-454c-bebc-6c2456074bf2"}`, `{"topics":["pool"]}`, `{"op":"status"}`,
		} {
			root, want := post(t, url, fmt.Sprintf(`{"op":%q,"args":%s}`, op, args), nil)
			route, got := post(t, url+op, args, nil)
			if got != want || route.StatusCode != root.StatusCode {
				t.Errorf("%s %s: %s %.300s, want %s %.300s", op, args, route.Status, got, root.Status, want)
			}
		}
	}
}

func TestRouteBodies(t *testing.T) {
	url := "http://" + serve(t, newFakeBackend(), rpc.Options{}) + "/"
	const advice = ` send the arguments as one object`
	padding := strings.Repeat(" ", 20_000)

	for _, test := range []struct {
		op, body string
		status   int
		error    string
	}{
		{"pool", "", 200, "OK"},
		{"pool", "\r\n", 200, "OK"},
		{"pool", "\ufeff{}\r\n", 200, "OK"},
		{"pool", "\xff\xfe{\x00}\x00", 200, "OK"},
		{"pool", `{}` + padding, 413, "only merges may be larger"},
		{"merge", mintArgs + padding, 202, "Accepted"},
		{"balance", "", 500, `requires the following "args": "account"`},
		{"pool", `[]`, 400, "an array:" + advice},
		{"pool", `7`, 400, "a number:" + advice},
		{"pool", "{\"\xff\":1}", 400, "UTF-8:" + advice},
		{"pool", `limit=1`, 400, advice},
		{"pool", `{"limit":x}`, 400, "at byte 10"},
		{"pool", `{“limit”:1}`, 400, advice},
		{"pool", `{},"id":1`, 400, advice},
		{"merge", `{"pool":[{},]`, 400, advice},
		{"merge", `{"pool":[,]}`, 400, advice},
		{"polo", `{}`, 404, "There is no page"},
	} {
		response, text := post(t, url+test.op, test.body, nil)

		var got struct{ Error string }
		err := json.Unmarshal([]byte(text), &got)
		if err != nil || response.StatusCode != test.status || !strings.Contains(got.Error, test.error) {
			t.Errorf("%s %.40q: %s, want %d %s", test.op, test.body, text, test.status, test.error)
		}
	}
}

func TestRouteChecksTheOrigin(t *testing.T) {
	url := "http://" + serve(t, newFakeBackend(), rpc.Options{})

	for _, test := range []struct {
		origin string
		status int
	}{{"https://other.example", http.StatusForbidden}, {"http://localhost:5173", http.StatusAccepted}} {
		response, _ := post(t, url+"/merge", mintArgs, http.Header{"Origin": {test.origin}})
		_, pool := post(t, url+"/pool", "", nil)

		pooled := strings.Contains(pool, `"amount":5`)
		if response.StatusCode != test.status || pooled != (test.status == http.StatusAccepted) {
			t.Errorf("%s: %s, and the pool is %s", test.origin, response.Status, pool)
		}
	}
}

// A link or an image must not run an operation: browsers send them without an origin.
func TestRoutesTakeOnlyPost(t *testing.T) {
	url := "http://" + serve(t, newFakeBackend(), rpc.Options{})

	for _, method := range []string{http.MethodGet, http.MethodPut} {
		status, body := get(t, method, url+"/status")
		if status != http.StatusMethodNotAllowed || !strings.Contains(body, "takes POST only") {
			t.Errorf("%s: %d %s", method, status, body)
		}
	}
}

// The path of an Ingress can be the name of an operation.
func TestBrowserFindsThePageUnderTheNameOfAnOperation(t *testing.T) {
	request, err := http.NewRequest(http.MethodGet, "http://"+serve(t, newFakeBackend(), rpc.Options{})+"/staking", nil)
	if err != nil {
		t.Fatal(err)
	}
	request.Close = true
	request.Header.Set("Accept", "text/html")

	response, err := http.DefaultTransport.RoundTrip(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()

	if location := response.Header.Get("Location"); location != "./staking/" {
		t.Errorf("%s, with the location %q", response.Status, location)
	}
}
