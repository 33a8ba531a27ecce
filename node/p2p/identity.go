package p2p

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"math/big"

	"github.com/posnet/posnet/node/types"
)

// newTLSConfig returns the configuration for both ends of a link: TLS 1.3, and
// a self-signed certificate of the validator's signing key on each side.
//
// The signing key also signs votes and blocks, which begin with "posnet/". A TLS
// handshake cannot be used to obtain such a signature: TLS 1.3 signs 64 spaces, the
// name of the role and a hash (RFC 8446, 4.4.3). The certificate begins with 0x30.
func newTLSConfig(key types.PrivateKey) (*tls.Config, error) {
	seed := key.Seed()
	signer := ed25519.NewKeyFromSeed(seed[:])
	template := &x509.Certificate{SerialNumber: big.NewInt(1)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, signer.Public(), signer)
	if err != nil {
		return nil, fmt.Errorf("create the link certificate: %w", err)
	}
	return &tls.Config{
		MinVersion:   tls.VersionTLS13,
		Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: signer}},
		ClientAuth:   tls.RequireAnyClientCert,
		// There is no certificate authority. TLS verifies that the peer holds the key
		// of its certificate, and checkHello compares that key with the expected one.
		InsecureSkipVerify: true,
		VerifyConnection: func(state tls.ConnectionState) error {
			_, err := peerKey(state)
			return err
		},
		// Each TLS record takes a write, and a link would begin with records of 1 kB.
		DynamicRecordSizingDisabled: true,
		// A resumed session would not prove the key again.
		SessionTicketsDisabled: true,
		// The messages become public anyway, so a post-quantum key exchange would only double the
		// cost of a handshake.
		CurvePreferences: []tls.CurveID{tls.X25519},
	}, nil
}

func peerKey(state tls.ConnectionState) (types.PublicKey, error) {
	if len(state.PeerCertificates) == 0 {
		return types.PublicKey{}, errors.New("the peer has no certificate")
	}
	key, ok := state.PeerCertificates[0].PublicKey.(ed25519.PublicKey)
	if !ok {
		return types.PublicKey{}, fmt.Errorf("the peer's certificate has an %v key: it must be ed25519", state.PeerCertificates[0].PublicKeyAlgorithm)
	}
	return types.PublicKey(key), nil
}
