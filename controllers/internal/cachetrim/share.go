package cachetrim

import (
	"crypto/sha256"
	"encoding/json"
	"reflect"
	"runtime"
	"sync"
	"weak"

	corev1 "k8s.io/api/core/v1"
)

// The StatefulSets and pods of a network repeat its template, which a tenant writes. The operator reads these copies to
// keep the placement of a pod, and to find a host for its successor, so they cannot be trimmed. Instead, cached objects
// share their large values. No reader may change a cached object anyway.
//
// Each field is shared by itself, because a validator can override one field and inherit the others.

// minSharedBytes is the encoded size from which a value is shared. For a smaller one, the index would cost what it saves.
const minSharedBytes = 512

// sharedValue is a value that several objects use. Only these objects keep it alive.
type sharedValue struct{ value any }

type valueKey struct {
	kind reflect.Type
	hash [sha256.Size]byte // of the value in JSON
}

// valueIndex finds the values that cached objects use. It is safe for concurrent use.
type valueIndex struct {
	mu     sync.Mutex
	values map[valueKey]weak.Pointer[sharedValue]
}

var index = valueIndex{values: map[valueKey]weak.Pointer[sharedValue]{}}

// findOrAdd returns the shared value of a key. If there is none, value becomes it.
func (x *valueIndex) findOrAdd(key valueKey, value any) *sharedValue {
	x.mu.Lock()
	defer x.mu.Unlock()

	if existing := x.values[key].Value(); existing != nil {
		return existing
	}

	added := &sharedValue{value}
	x.values[key] = weak.Make(added)
	runtime.AddCleanup(added, x.removeUnused, key)

	return added
}

func (x *valueIndex) removeUnused(key valueKey) {
	x.mu.Lock()
	defer x.mu.Unlock()

	if x.values[key].Value() == nil { // otherwise an equal value was added meanwhile
		delete(x.values, key)
	}
}

// share replaces a field of an object with an equal value that another object has.
func share[Object, Value any](object *Object, field *Value) {
	text, err := json.Marshal(field)
	if err != nil || len(text) < minSharedBytes {
		return
	}

	shared := index.findOrAdd(valueKey{reflect.TypeFor[Value](), sha256.Sum256(text)}, *field)
	*field = shared.value.(Value)

	// The argument of a cleanup stays reachable for as long as the object does.
	runtime.AddCleanup(object, func(*sharedValue) {}, shared)
}

// shareAnnotations shares each value by itself, because the operator adds annotations that differ.
func shareAnnotations[Object any](object *Object, annotations map[string]string) {
	for key, value := range annotations {
		if len(value) >= minSharedBytes {
			share(object, &value)
			annotations[key] = value
		}
	}
}

// sharePlacement shares the fields of a pod that decide its host.
func sharePlacement[Object any](object *Object, spec *corev1.PodSpec) {
	share(object, &spec.Affinity)
	share(object, &spec.NodeSelector)
	share(object, &spec.Tolerations)
	share(object, &spec.TopologySpreadConstraints)
}
