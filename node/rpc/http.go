package rpc

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
	"runtime"
	"strings"
	"time"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/node/internal/quota"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/web"
)

// apiVersion increases with incompatible changes of the API.
const apiVersion = 1

// ServeHTTP implements http.Handler. It requires that Serve runs. Only the last element of the path
// counts, so that the page and the API work under any path of an Ingress.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("Vary", "Origin")
	if !s.begin() {
		s.reject(w, r, message.Errorf(message.StatusServiceUnavailable, "The node is shutting down: use another node"))
		return
	}
	defer s.wg.Done()
	if err := s.checkOrigin(r); err != nil {
		s.reject(w, r, err)
		return
	}
	if origin := r.Header.Get("Origin"); origin != "" {
		w.Header().Set("Access-Control-Allow-Origin", origin)
	}

	name := lastElement(r)
	if name == "" && r.Method == http.MethodGet && websocket.IsWebSocketUpgrade(r) {
		name = "ws"
	}

	isOperation := operationsByName[message.Op(name)] != nil
	endpoint := map[string]http.HandlerFunc{
		"ws":            s.handleWebsocket,
		"version":       s.handleVersion,
		"state":         s.handleState,
		"openapi.json":  handleSchema,
		"asyncapi.json": handleSchema,
	}[name]
	reads, exists := r.Method == http.MethodGet || r.Method == http.MethodHead, endpoint != nil || web.Has(name)
	switch {
	case (name == "" || isOperation) && r.Method == http.MethodPost:
		s.handlePost(w, r)
	case r.Method == http.MethodOptions: // CORS preflight request
		w.Header().Set("Access-Control-Allow-Headers", "Content-Type")
		w.WriteHeader(http.StatusNoContent)
	case reads && !exists && !strings.Contains(name, ".") && strings.Contains(r.Header.Get("Accept"), "text/html"):
		// A browser requested the path of an Ingress without the final slash, which relative URLs need.
		w.Header().Set("Location", "./"+url.PathEscape(name)+"/") // relative: an Ingress may have removed a prefix
		w.WriteHeader(http.StatusFound)
	case isOperation:
		w.Header().Set("Allow", "POST")
		s.reject(w, r, message.Errorf(http.StatusMethodNotAllowed,
			"/%s takes POST only: send the arguments of the operation as the body", name))
	case !exists:
		s.reject(w, r, message.Errorf(message.StatusNotFound,
			"There is no page %s: there are / with the page and for POST requests, /version, /state, and /ws for websockets", quote(r.URL.Path)))
	case !reads:
		w.Header().Set("Allow", "GET, HEAD")
		s.reject(w, r, message.Errorf(http.StatusMethodNotAllowed,
			"%s takes GET only: send operations to / as POST requests, or over the websocket at /ws", r.URL.Path))
	case endpoint != nil:
		endpoint(w, r)
	default:
		web.Serve(w, r, name)
	}
}

// lastElement returns what follows the last slash of the path.
func lastElement(r *http.Request) string {
	return r.URL.Path[strings.LastIndexByte(r.URL.Path, '/')+1:]
}

func (s *Server) handleVersion(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(message.Version{Version: s.options.Version, Go: runtime.Version(), API: apiVersion}) // the client may have disconnected
}

func (s *Server) reject(w http.ResponseWriter, r *http.Request, e *message.Error) {
	s.log.Rejection(r.RemoteAddr, r.Method+" "+r.URL.Path, e.Status, e.Message)

	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(e.Status)
	_, _ = w.Write(append(encodeError(e, nil), '\n')) // the client may have disconnected
}

// handlePost processes POST /, whose body is the JSON of a websocket frame, and POST /OP. The response is the
// same as over a websocket; its status is also the HTTP status.
func (s *Server) handlePost(w http.ResponseWriter, post *http.Request) {
	start := time.Now()
	ctx, cancel := context.WithCancel(post.Context())
	defer cancel()
	defer context.AfterFunc(s.ctx, cancel)()
	c := &caller{server: s, ctx: ctx, address: post.RemoteAddr, evict: func(string) { cancel() }}
	f, err := c.readBody(post.Body, http.NewResponseController(w))
	defer f.release() // after a panic

	var r request
	if err == nil {
		f.data = printable.ToUTF8(f.data) // curl sends a file as Windows has saved it
		r, err = parsePost(post, f.data)
	}
	if err == nil {
		err = s.confirmChain(ctx, post.Header.Get(chainHeader), w.Header())
	}
	var out response
	if err == nil {
		out, err = c.process(r)
	}
	out = c.finish(r, out, err, start)
	defer out.share.Release()
	f.release() // now, because the client can read the response slowly
	body := newResponseWriter(ctx, w, out.share, s.options.WriteTimeout)
	defer body.close()
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(out.status)
	out.body = append(out.body, '\n')
	for _, chunk := range out.chunks() {
		if _, err := body.Write(chunk); err != nil {
			return // the client disconnected
		}
	}
}

func parsePost(post *http.Request, body []byte) (request, error) {
	if o := operationsByName[message.Op(lastElement(post))]; o != nil {
		return parseRoute(o, body)
	}

	return parseRequest(body)
}

func (c *caller) readBody(body io.Reader, control *http.ResponseController) (frame, error) {
	f := frame{release: func() {}}
	var err error
	f.data, err = io.ReadAll(io.LimitReader(body, maxSmallFrameBytes+1))
	if err == nil && len(f.data) > maxSmallFrameBytes {
		_ = control.SetReadDeadline(time.Now().Add(c.server.options.FrameTimeout)) // the next read returns the error
		var large frame
		if large, err = c.readLargeFrame(f.data, body, func() { _ = control.SetReadDeadline(time.Now()) }); err == nil {
			return large, nil
		}
	}
	if err != nil && !errors.As(err, new(*message.Error)) {
		err = badRequest("The request did not arrive completely: %v", err)
	}
	return f, err
}

// process returns the response to a request over HTTP.
func (c *caller) process(r request) (response, error) {
	if r.operation.Name != message.OpMerge {
		return c.runOperation(r)
	}
	m, err := c.server.readMerge(r)
	if err != nil {
		return response{}, err
	}
	m.submit(c.server.backend.Submit)
	return c.mergeResponse(m, r.id)
}

// responseWriter writes an HTTP response of any length. It ends when ctx ends, or when the client reads
// nothing for the timeout. The share of a client that reads more slowly than minReadBytesPerSecond gives
// way to those of others.
type responseWriter struct {
	ctx      context.Context
	response http.ResponseWriter
	share    *quota.Share // nil for small responses
	timeout  time.Duration
	control  *http.ResponseController
	close    func() bool // ends the use of ctx
	begun    time.Time   // of the first write; zero: none
	sent     int         // bytes
}

func newResponseWriter(ctx context.Context, w http.ResponseWriter, share *quota.Share, timeout time.Duration) *responseWriter {
	out := &responseWriter{ctx: ctx, response: w, share: share, timeout: timeout, control: http.NewResponseController(w)}
	out.close = context.AfterFunc(ctx, func() { _ = out.control.SetWriteDeadline(time.Now()) })
	return out
}

func (w *responseWriter) Write(p []byte) (int, error) {
	now := time.Now()
	if w.begun.IsZero() {
		w.begun = now
	}
	if err := w.control.SetWriteDeadline(now.Add(w.timeout)); err != nil {
		return 0, err
	}
	if err := w.ctx.Err(); err != nil { // checked last: the end of ctx also sets the deadline
		return 0, err
	}
	n, err := w.response.Write(p)
	if w.sent += n; float64(w.sent) >= minReadBytesPerSecond*time.Since(w.begun).Seconds() {
		w.share.Use()
	}
	return n, err
}

// maxStateDownloads is the number of concurrent downloads of the state. Each reads the whole state
// from disk, and keeps overwritten data there until it ends. Beyond it, a new download replaces one of
// the address that has the most, or one that is slower than minReadBytesPerSecond.
const maxStateDownloads = 2

// handleState sends the state with its proof: see package stateproof.
func (s *Server) handleState(w http.ResponseWriter, r *http.Request) {
	if r.Method == http.MethodHead {
		return // the state is not read for nothing
	}
	ctx, cancel := context.WithCancel(s.ctx)
	defer cancel()
	share := s.stateDownloads.Take(r.RemoteAddr, 1, cancel)
	if share == nil {
		s.reject(w, r, message.Errorf(message.StatusServiceUnavailable,
			"The node is sending its state to other clients: try again in some seconds"))
		return
	}
	defer share.Release()
	body := newResponseWriter(ctx, w, share, s.options.WriteTimeout)
	defer body.close()
	w.Header().Set("Content-Type", "application/octet-stream")
	err := s.backend.WriteState(body)
	switch {
	case err == nil:
	case !body.begun.IsZero():
		panic(http.ErrAbortHandler) // closes the connection, so that the client notices
	default:
		s.reject(w, r, toAPIError(err))
	}
}
