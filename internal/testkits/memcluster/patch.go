package memcluster

import (
	"bytes"
	"encoding/json"
	"fmt"

	jsonpatch "github.com/evanphx/json-patch/v5"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	apitypes "k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

func (s *Server) patch(old client.Object, kind apitypes.PatchType, patch []byte, isStatus bool) (client.Object, error) {
	// Most patches leave the spec alone, and to encode it takes most of their time.
	encoded, keepsSpec := old, !bytes.Contains(patch, []byte(`"spec"`)) && !bytes.Contains(patch, []byte(`"/spec`))
	if keepsSpec {
		encoded = withField(old, "Spec", emptyLike(old))
	}

	document, err := json.Marshal(encoded)
	if err != nil {
		return nil, err
	}
	if document, err = patchJSON(document, kind, patch, old); err != nil {
		return nil, apierrors.NewBadRequest(err.Error())
	}

	patched := emptyLike(old)
	if err := json.Unmarshal(document, patched); err != nil {
		return nil, apierrors.NewBadRequest(err.Error())
	}
	if keepsSpec {
		patched = withField(patched, "Spec", old)
	}

	return s.update(old, patched, isStatus)
}

func patchJSON(document []byte, kind apitypes.PatchType, patch []byte, schema client.Object) ([]byte, error) {
	switch kind {
	case apitypes.MergePatchType:
		return jsonpatch.MergePatch(document, patch)
	case apitypes.StrategicMergePatchType:
		return strategicpatch.StrategicMergePatch(document, patch, schema)
	case apitypes.JSONPatchType:
		operations, err := jsonpatch.DecodePatch(patch)
		if err != nil {
			return nil, err
		}
		return operations.Apply(document)
	default:
		return nil, fmt.Errorf("the patch type %s is not supported", kind)
	}
}

// apply is server-side apply for a single manager that forces its fields. It removes what the last apply had and this
// one omits, and leaves what other writes have added. Each list counts as one value.
func (s *Server) apply(desired *unstructured.Unstructured) (stored client.Object, err error) {
	if old := s.objects[desired.GetKind()][client.ObjectKeyFromObject(desired)]; old != nil {
		stored, err = s.applyTo(old, desired.Object)
	} else if stored, err = s.toTyped(desired); err == nil {
		stored, err = s.create(stored)
	}

	if err == nil {
		s.applied[stored.GetUID()] = runtime.DeepCopyJSON(desired.Object)
	}
	return stored, err
}

func (s *Server) applyTo(old client.Object, desired map[string]any) (client.Object, error) {
	live, err := s.toUnstructured(old)
	if err != nil {
		return nil, err
	}

	removeOmitted(live.Object, s.applied[old.GetUID()], desired)
	merge(live.Object, desired)

	updated, err := s.toTyped(live)
	if err != nil {
		return nil, err
	}
	return s.update(old, updated, false)
}

func removeOmitted(live, last, desired map[string]any) {
	for key, value := range last {
		_, isDesired := desired[key]
		lastFields, wasObject := value.(map[string]any)
		liveFields, isObject := live[key].(map[string]any)

		if wasObject && isObject {
			desiredFields, _ := desired[key].(map[string]any)
			removeOmitted(liveFields, lastFields, desiredFields)
		}
		if hasOtherFields := wasObject && len(liveFields) > 0; !isDesired && !hasOtherFields {
			delete(live, key)
		}
	}
}

func merge(live, desired map[string]any) {
	for key, value := range desired {
		desiredFields, isObject := value.(map[string]any)
		liveFields, hasObject := live[key].(map[string]any)

		if isObject && hasObject {
			merge(liveFields, desiredFields)
		} else {
			live[key] = value
		}
	}
}
