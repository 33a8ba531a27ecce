// Package fieldmanager reads from metadata.managedFields which programs have written the fields of an object.
package fieldmanager

import (
	"encoding/json"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Owners returns the sorted names of the managers that own a field, or a part of it. The path has the keys of objects.
func Owners(entries []metav1.ManagedFieldsEntry, path ...string) []string {
	var names []string
	for _, e := range entries {
		if owns(e, path) {
			names = append(names, e.Manager)
		}
	}

	slices.Sort(names)
	return slices.Compact(names) // a manager has one entry for its applies, and one for its other writes
}

// LastEditors returns the owners of a spec that have written last, unless that was before a time. Entries have
// whole seconds, so several can be the last. A patch that only removes fields leaves no entry.
func LastEditors(entries []metav1.ManagedFieldsEntry, since time.Time) []string {
	latest := since.Truncate(time.Second)
	var last []metav1.ManagedFieldsEntry

	for _, e := range entries {
		if e.Time == nil || e.Time.Time.Before(latest) || !owns(e, []string{"spec"}) {
			continue
		}
		if e.Time.After(latest) {
			latest = e.Time.Time
			last = nil
		}
		last = append(last, e)
	}
	return Owners(last, "spec")
}

func owns(e metav1.ManagedFieldsEntry, path []string) bool {
	var fields map[string]any
	if e.FieldsV1 == nil || json.Unmarshal(e.FieldsV1.GetRawBytes(), &fields) != nil {
		return false
	}

	for _, key := range path {
		var isOwned bool
		if fields, isOwned = fields["f:"+key].(map[string]any); !isOwned {
			return false
		}
	}
	return true
}
