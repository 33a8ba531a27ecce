package client

import (
	"context"
	"io"

	"github.com/posnet/posnet/internal/nodeaccess/transport"
)

// Call sends a request, which is a JSON object, over HTTP and returns the JSON of the response, also if its
// status is an error. A response of another server, such as the error page of a gateway, is an error.
// address is the URL or HOST:PORT that Dial takes. The caller must close the response.
func Call(ctx context.Context, address, request string) (io.ReadCloser, error) {
	return transport.Call(ctx, address, request)
}

// State requests the state of a network with its proof. The response has the format of package
// stateproof. address is as for Call. The caller must close the response.
func State(ctx context.Context, address string) (io.ReadCloser, error) {
	return transport.State(ctx, address)
}
