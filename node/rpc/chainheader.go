package rpc

import (
	"context"
	"net/http"
	"strconv"
	"strings"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// chainHeader names the chain for which a POST request is meant, as NETWORKID:REVERTS.
//
// A websocket ends with its chain. An HTTP request can be made before a reset or revert, and arrive after it.
const chainHeader = "Posnet-Chain"

// confirmChain repeats a valid chainHeader in the response. That tells the client that no gateway has dropped it.
func (s *Server) confirmChain(ctx context.Context, header string, response http.Header) error {
	if header == "" {
		return nil
	}

	err := s.checkChain(ctx, header)
	if err == nil {
		response.Set(chainHeader, header)
	}
	return err
}

// checkChain rejects a request whose chainHeader names another network, or a history that was reverted.
func (s *Server) checkChain(ctx context.Context, header string) error {
	var expected types.Hash
	id, count, _ := strings.Cut(header, ":")
	reverts, err := strconv.ParseUint(count, 10, 32)
	if err != nil || expected.UnmarshalText([]byte(id)) != nil {
		return badRequest("The header %s is %s: it must be the network id, a colon, and the number of reverts", chainHeader, quote(header))
	}

	network, err := s.networkID(ctx)
	switch {
	case err != nil:
		return err
	case network != expected:
		return message.Errorf(message.StatusForbidden, "The request is for network %s, but this node has %s", expected, network)
	case uint64(s.options.Reverts) > reverts:
		return message.Errorf(message.StatusForbidden, "The request is from before the network was reverted to a checkpoint")
	}
	return nil
}

// networkID caches the id, because a status costs more than a merge.
func (s *Server) networkID(ctx context.Context) (types.Hash, error) {
	if id := s.network.Load(); id != nil {
		return *id, nil
	}

	status, err := s.backend.Status(ctx)
	if err == nil {
		s.network.Store(new(status.NetworkID))
	}
	return status.NetworkID, err
}
