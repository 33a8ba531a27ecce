// Command notary proves that a document existed at a time. It stores the document's hash in a chain, and writes a
// proof that anyone can check without a node.
//
//	notary stamp FILE
//	notary check FILE NETWORK_ID
//
// POSNET_URL names the nodes, separated by commas.
package main

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/client/light"
)

// proofSuffix is appended to the name of a document.
const proofSuffix = ".proof.json"

func main() {
	var result string
	var err error

	switch args := os.Args[1:]; {
	case len(args) == 2 && args[0] == "stamp":
		urls := strings.Split(cmp.Or(os.Getenv("POSNET_URL"), client.DefaultURL), ",")
		result, err = stamp(context.Background(), urls, args[1])
	case len(args) == 3 && args[0] == "check":
		result, err = check(args[1], args[2])
	default:
		err = errors.New("usage: notary stamp FILE, or notary check FILE NETWORK_ID")
	}

	if err != nil {
		fmt.Fprintln(os.Stderr, "notary:", err)
		os.Exit(1)
	}
	fmt.Println(result)
}

// stamp stores the hash of a document in a block, and writes the proof next to the document.
func stamp(ctx context.Context, urls []string, file string) (string, error) {
	if _, err := os.Stat(file + proofSuffix); err == nil {
		return "", fmt.Errorf("%s exists: move it away to keep the earlier proof", file+proofSuffix)
	}

	data, err := fingerprint(file)
	if err != nil {
		return "", err
	}
	key, err := client.DevKey("dev0") // any key will do: a transfer of 0 needs no tokens
	if err != nil {
		return "", err
	}

	network, err := client.Connect(ctx, urls, client.NetworkOptions{})
	if err != nil {
		return "", err
	}
	defer network.Close()

	outcome, err := network.Transfer(ctx, key, client.AccountOf("notary"), 0, data)
	if err != nil {
		return "", err
	}

	err = network.Read(ctx, func(ctx context.Context, node *client.Client) error {
		proof, _, err := light.Fetch(ctx, node, outcome.ID)
		if err != nil {
			return err
		}
		return writeJSON(file+proofSuffix, proof)
	})
	if err != nil {
		return "", fmt.Errorf("record %s is committed, get its proof with posnet proof: %w", outcome.ID, err)
	}

	return fmt.Sprintf("wrote %s: block %d of network %s", file+proofSuffix, outcome.Height, network.ID()), nil
}

// check verifies the proof of a document offline.
func check(file, networkID string) (string, error) {
	data, err := fingerprint(file)
	if err != nil {
		return "", err
	}
	text, err := os.ReadFile(file + proofSuffix)
	if err != nil {
		return "", err
	}

	var proof light.InclusionProof
	if err := json.Unmarshal(text, &proof); err != nil {
		return "", fmt.Errorf("invalid proof: %w", err)
	}
	verified, err := proof.Verify()
	if err != nil {
		return "", fmt.Errorf("invalid proof: %w", err)
	}

	// Anyone can start a network with any date, so the id must not come from the proof.
	if !strings.EqualFold(verified.Network.String(), networkID) {
		return "", fmt.Errorf("the proof is of network %s, not of %q", verified.Network, networkID)
	}
	if !bytes.Equal(proof.Record.Data, data) {
		return "", fmt.Errorf("%s differs from the stamped document", file)
	}

	// The sender chooses the time of the record. The validators have signed that of the block.
	when := verified.Header.Time.Std().UTC().Format(time.RFC3339)
	return fmt.Sprintf("%s existed at %s, in block %d", file, when, verified.Header.Height), nil
}

// fingerprint returns the hash of a file as text, which is readable in the history of an account.
func fingerprint(file string) ([]byte, error) {
	document, err := os.Open(file)
	if err != nil {
		return nil, err
	}
	defer document.Close()

	hash := sha256.New()
	if _, err := io.Copy(hash, document); err != nil {
		return nil, err
	}

	return fmt.Appendf(nil, "sha256:%x", hash.Sum(nil)), nil
}

func writeJSON(file string, value any) error {
	text, err := json.Marshal(value)
	if err != nil {
		return err
	}

	return os.WriteFile(file, text, 0o644)
}
