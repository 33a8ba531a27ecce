// Package argotest runs posnet's health checks for Argo CD with the interpreter of Argo CD.
package argotest

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"testing"

	lua "github.com/yuin/gopher-lua"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

// Check is the health check of one kind.
type Check struct {
	script string
}

// Load reads the check of a kind. root is the path of the repository.
func Load(t testing.TB, root, kind string) Check {
	t.Helper()

	var patch corev1.ConfigMap
	text, err := os.ReadFile(filepath.Join(root, "config", "argocd", "health.yaml"))
	if err := errors.Join(err, yaml.Unmarshal(text, &patch)); err != nil {
		t.Fatal(err)
	}

	return Check{script: patch.Data["resource.customizations.health.posnet.dev_"+kind]}
}

// Health returns what Argo CD shows for an object, such as "Healthy", or the error of the script.
func (c Check) Health(object any) string {
	var decoded any
	text, err := json.Marshal(object)
	if err := errors.Join(err, json.Unmarshal(text, &decoded)); err != nil {
		return err.Error()
	}

	state := lua.NewState(lua.Options{SkipOpenLibs: true}) // Argo CD disables most libraries
	defer state.Close()
	lua.OpenBase(state)
	state.SetGlobal("obj", toLua(state, decoded))
	if err := state.DoString(c.script); err != nil {
		return err.Error()
	}

	return state.GetField(state.Get(-1), "status").String()
}

// toLua converts a value that was decoded from JSON.
func toLua(state *lua.LState, value any) lua.LValue {
	table := state.NewTable()
	switch v := value.(type) {
	case nil:
		return lua.LNil
	case bool:
		return lua.LBool(v)
	case float64:
		return lua.LNumber(v)
	case string:
		return lua.LString(v)
	case []any:
		for _, item := range v {
			table.Append(toLua(state, item))
		}
	case map[string]any:
		for key, item := range v {
			table.RawSetString(key, toLua(state, item))
		}
	}
	return table
}
