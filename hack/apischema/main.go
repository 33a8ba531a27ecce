// Command apischema writes the OpenAPI and AsyncAPI documents that nodes serve. It derives the schemas from
// the Go types of the API and their comments. Run it in the root of the repository: "make manifests".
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
		fmt.Fprintln(os.Stderr, "usage: apischema OUTPUT_DIRECTORY")
		os.Exit(2)
	}

	if err := run(os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, "apischema:", err)
		os.Exit(1)
	}
}

func run(dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}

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
		if err := os.WriteFile(filepath.Join(dir, name), append(data, '\n'), 0o644); err != nil {
			return err
		}
	}

	return nil
}
