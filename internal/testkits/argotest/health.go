// Package argotest runs posnet's health checks for Argo CD with the interpreter of Argo CD.
package argotest

import (
	_ "embed"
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
	script *lua.FunctionProto
}

// released is the file of release 0.6.0. Users have copied it into Argo CD, where no upgrade of posnet replaces it.
//
//go:embed testdata/health-0.6.0.yaml
var released []byte

// Load reads the check of a kind. root is the path of the repository.
func Load(t testing.TB, root, kind string) Check {
	t.Helper()

	text, err := os.ReadFile(filepath.Join(root, "config", "argocd", "health.yaml"))
	if err != nil {
		t.Fatal(err)
	}

	return compile(t, text, kind)
}

// LoadReleased returns the check of a kind as release 0.6.0 has shipped it.
func LoadReleased(t testing.TB, kind string) Check {
	t.Helper()

	return compile(t, released, kind)
}

func compile(t testing.TB, file []byte, kind string) Check {
	t.Helper()

	var patch corev1.ConfigMap
	if err := yaml.Unmarshal(file, &patch); err != nil {
		t.Fatal(err)
	}

	state := lua.NewState(lua.Options{SkipOpenLibs: true})
	defer state.Close()
	script, err := state.LoadString(patch.Data["resource.customizations.health.posnet.dev_"+kind])
	if err != nil {
		t.Fatal(err)
	}

	return Check{script: script.Proto}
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
	state.Push(state.NewFunctionFromProto(c.script))
	if err := state.PCall(0, 1, nil); err != nil {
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
