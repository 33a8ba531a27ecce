package web

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"sync"
)

// bootModule loads the other files, and retries if one fails. It is sent inside of index.html, because the page would
// stay blank if a request for it failed.
const bootModule = "boot.js"

var bootScript = sync.OnceValue(func() []byte {
	script, err := assets.ReadFile("page/" + bootModule)
	if err == nil {
		script, err = minified(bootModule, script)
	}
	if err != nil {
		panic("web: cannot prepare " + bootModule + ": " + err.Error())
	}

	return script
})

// inlineBootScript moves bootModule into the element of index.html that names it.
func inlineBootScript(sources map[string][]byte) {
	reference, content := ` src="`+bootModule+`">`, ">"+string(bootScript())

	sources["index.html"] = bytes.Replace(sources["index.html"], []byte(reference), []byte(content), 1)
	delete(sources, bootModule)
}

// bootScriptHash names the script in a content security policy.
func bootScriptHash() string {
	sum := sha256.Sum256(bootScript())
	return "sha256-" + base64.StdEncoding.EncodeToString(sum[:])
}
