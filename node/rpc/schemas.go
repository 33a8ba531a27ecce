package rpc

import (
	"embed"
	"net/http"
	"path"
)

// schemas has the OpenAPI and AsyncAPI documents, which hack/apischema generates.
//
//go:embed schemas
var schemas embed.FS

func handleSchema(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	http.ServeFileFS(w, r, schemas, "schemas/"+path.Base(r.URL.Path))
}
