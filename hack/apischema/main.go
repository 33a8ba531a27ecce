// Command apischema writes the OpenAPI and AsyncAPI documents that nodes serve, the TypeScript declarations of the
// messages, and the clients' lists of operations. It derives them from operations.All, the Go types of the API and their
// comments. Run it in the root of the repository: "make manifests".
package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
)

// documents has the function that builds each file.
var documents = map[string]func(*components) object{"openapi.json": openAPI, "asyncapi.json": asyncAPI}

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: apischema ROOT/node/rpc/schemas")
		os.Exit(2)
	}

	if err := run(os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, "apischema:", err)
		os.Exit(1)
	}
}

func run(dir string) error {
	for name, build := range documents {
		c, err := newComponents()
		if err != nil {
			return err
		}

		data, err := json.MarshalIndent(build(c), "", " ")
		if err != nil {
			return err
		}

		data = bytes.ReplaceAll(data, []byte(definitionsPrefix), []byte("#/components/schemas/"))
		if err := writeFile(filepath.Join(dir, name), append(data, '\n')); err != nil {
			return err
		}
	}

	root := filepath.Join(dir, "../../..")
	if err := writeLists(root); err != nil {
		return err
	}

	return writeDeclarations(filepath.Join(root, "node/web/client/messages.d.ts"))
}

func writeFile(path string, data []byte) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}

	return os.WriteFile(path, data, 0o644)
}
