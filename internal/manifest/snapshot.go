package manifest

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/document"
	"github.com/posnet/posnet/node/genesis"
)

// Snapshots contains snapshots by name.
type Snapshots map[string]*genesis.Snapshot

func isRegular(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// LoadSnapshot reads the only snapshot of a file.
func LoadSnapshot(path string) (*genesis.Snapshot, error) {
	o, err := LoadObjects([]string{path})
	if err != nil {
		return nil, err
	}

	s, _, err := o.Snapshot()
	return s, err
}

// Snapshot returns the only snapshot in the files, and notices about all other objects.
func (o *Objects) Snapshot() (*genesis.Snapshot, []string, error) {
	var found []*genesis.Snapshot
	for _, e := range o.entries {
		if s, ok := e.value.(*genesis.Snapshot); ok {
			found = append(found, s)
		}
	}

	if len(found) != 1 {
		return nil, nil, fmt.Errorf(
			"%s contains %d snapshots: it must contain one; posnet snapshot save writes such a file",
			strings.Join(o.sources, ", "), len(found))
	}
	return found[0], o.Unused(found[0]), nil
}

// addAdjacentSnapshots reads missing snapshots from NAME.yaml next to their network, where posnet fork writes them.
// A failure is only a notice, because a network that has started no longer needs its snapshot.
func (o *Objects) addAdjacentSnapshots() {
	isRead := map[string]bool{}
	for _, n := range o.Networks {
		name := n.Spec.Ledger.Snapshot
		source := o.Source(n)
		path := filepath.Join(filepath.Dir(source), name+".yaml")
		isMissing := o.Snapshots[name] == nil && !isRead[path]
		if !isMissing || name != filepath.Base(name) || !isRegular(source) || !isRegular(path) {
			continue
		}

		isRead[path] = true
		found, err := loadSnapshots(path, &o.total)
		if err != nil {
			o.Notices = append(o.Notices, notice("%v", err))
		} else if found[name] != nil {
			o.Snapshots[name] = found[name]
		}
	}
}

// loadSnapshots reads the snapshots of a file without validating its other objects.
func loadSnapshots(path string, total *document.Total) (Snapshots, error) {
	data, err := document.ReadFile(path)
	if err != nil {
		return nil, err
	}
	objects, err := document.ParseNext(data, total)
	if err != nil {
		return nil, inFile(path, err)
	}

	found := Snapshots{}
	for _, object := range objects {
		if name, ok := snapshotName(object); ok {
			if found[name], err = decodeSnapshot(object); err != nil {
				return nil, inFile(path, err)
			}
		}
	}
	return found, nil
}

// snapshotName returns the name of the snapshot in an object, and whether the object is the ConfigMap of one.
func snapshotName(object document.Object) (string, bool) {
	name, ok := strings.CutPrefix(object.String("metadata", "name"), v1alpha1.SnapshotConfigMap(""))
	return name, ok && name != "" && object.String("kind") == "ConfigMap"
}

func decodeSnapshot(object document.Object) (*genesis.Snapshot, error) {
	v := &validator{object: object}
	field := fieldPath("data", v1alpha1.SnapshotDataKey)

	text := object.String("data", v1alpha1.SnapshotDataKey)
	if text == "" {
		v.add(field, "is required: save the snapshot again")
		return nil, v.error()
	}

	s, err := genesis.ParseSnapshot([]byte(text))
	if err != nil {
		v.add(field, "%s", strings.TrimPrefix(err.Error(), "snapshot: "))
	}
	return s, v.error()
}

// checkSnapshotComplete detects accounts without the kind and the name of their ConfigMap, which follow them in a file.
func checkSnapshotComplete(object document.Object) error {
	v := &validator{object: object}
	hasAccounts := strings.Contains(object.String("data", v1alpha1.SnapshotDataKey), `"network":`)
	if _, isSnapshot := snapshotName(object); hasAccounts && !isSnapshot {
		v.add("", "a snapshot must be a ConfigMap named %s: keep that name, which a namePrefix of kustomize changes; "+
			"if the file is cut off, save it again",
			v1alpha1.SnapshotConfigMap("NAME"))
	}
	return v.error()
}

// EncodeSnapshot returns a snapshot as the YAML of two objects, for posnet up and kubectl apply.
func EncodeSnapshot(name string, s *genesis.Snapshot) []byte {
	var out bytes.Buffer
	write := func(object any) {
		data, err := document.EncodeYAML(object)
		if err != nil {
			panic("manifest: cannot encode a snapshot: " + err.Error()) // cannot happen with these types
		}
		out.Write(data)
	}
	// The ConfigMap comes first, so that the operator finds it and takes no snapshot of its own.
	write(map[string]any{
		"apiVersion": "v1", "kind": "ConfigMap", "immutable": true,
		"metadata": map[string]any{"name": v1alpha1.SnapshotConfigMap(name)},
		"data":     map[string]string{v1alpha1.SnapshotDataKey: string(s.Encode())},
	})
	out.WriteString("---\n")
	write(map[string]any{
		"apiVersion": v1alpha1.GroupVersion.String(), "kind": v1alpha1.SnapshotKind,
		"metadata": metav1.ObjectMeta{Name: name},
		"spec":     v1alpha1.PosSnapshotSpec{Network: s.Name},
	})
	return out.Bytes()
}
