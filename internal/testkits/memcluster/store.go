package memcluster

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/selection"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"
)

// store has typed objects by kind and name. They never change, so that stores and events can share them.
type store map[string]map[client.ObjectKey]client.Object

type index struct{ kind, field string }

func (s store) apply(e Event) {
	if e.New == nil {
		delete(s[e.Kind], client.ObjectKeyFromObject(e.Old))
		return
	}

	if s[e.Kind] == nil {
		s[e.Kind] = map[client.ObjectKey]client.Object{}
	}
	s[e.Kind][client.ObjectKeyFromObject(e.New)] = e.New
}

func (s store) get(kind string, key client.ObjectKey) (client.Object, error) {
	if o := s[kind][key]; o != nil {
		return o, nil
	}

	return nil, apierrors.NewNotFound(resourceOf(kind), key.Name)
}

func (s store) sorted(kind string, matches func(client.Object) bool) (found []client.Object) {
	for _, o := range s[kind] {
		if matches(o) {
			found = append(found, o)
		}
	}

	slices.SortFunc(found, func(a, b client.Object) int { return compareKey(a, b.GetNamespace(), b.GetName()) })
	return found
}

func compareKey(o client.Object, namespace, name string) int {
	return cmp.Or(strings.Compare(o.GetNamespace(), namespace), strings.Compare(o.GetName(), name))
}

// selected returns the objects of a store that match the options of a list.
func (s *Server) selected(from store, kind string, options *client.ListOptions) []client.Object {
	if options.FieldSelector != nil {
		for _, r := range options.FieldSelector.Requirements() {
			if s.indexes[index{kind, r.Field}] == nil || r.Operator == selection.NotEquals {
				reject("the field selector " + options.FieldSelector.String() + " for " + kind)
			}
		}
	}

	hasFields := func(o client.Object) bool {
		for _, r := range options.FieldSelector.Requirements() {
			if !slices.Contains(s.indexes[index{kind, r.Field}](o), r.Value) {
				return false
			}
		}
		return true
	}

	return from.sorted(kind, func(o client.Object) bool {
		isInNamespace := options.Namespace == "" || options.Namespace == o.GetNamespace()
		hasLabels := options.LabelSelector == nil || options.LabelSelector.Matches(labels.Set(o.GetLabels()))

		return isInNamespace && hasLabels && (options.FieldSelector == nil || hasFields(o))
	})
}

func isPaged(options *client.ListOptions) bool { return options.Limit > 0 || options.Continue != "" }

// cutPage returns the requested page of sorted objects, and the token for the next one, which is empty after the last page.
// A token is the key of a page's last object. Unlike in Kubernetes, later pages show the changes since the first one.
func cutPage(objects []client.Object, options *client.ListOptions) (page []client.Object, token string) {
	if options.Continue != "" {
		namespace, name, _ := strings.Cut(options.Continue, "/")
		objects = slices.DeleteFunc(objects, func(o client.Object) bool { return compareKey(o, namespace, name) <= 0 })
	}
	if options.Limit <= 0 || int64(len(objects)) <= options.Limit {
		return objects, ""
	}

	page = objects[:options.Limit]
	return page, client.ObjectKeyFromObject(page[len(page)-1]).String()
}

// list fills a typed or unstructured list.
func (s *Server) list(from store, list client.ObjectList, options *client.ListOptions) error {
	_, isUnstructured := list.(runtime.Unstructured)

	page, token := cutPage(s.selected(from, itemKindOf(list), options), options)
	list.SetContinue(token)

	var items []runtime.Object
	for _, o := range page {
		switch {
		case isUnstructured:
			item, err := s.toUnstructured(o)
			if err != nil {
				return err
			}
			items = append(items, item)
		case ptr.Deref(options.UnsafeDisableDeepCopy, false):
			items = append(items, o)
		default:
			items = append(items, o.DeepCopyObject())
		}
	}

	return meta.SetList(list, items)
}

// fill copies a stored object to one that is typed, unstructured, or has only metadata.
func (s *Server) fill(target any, stored client.Object) error {
	switch target := target.(type) {
	case *metav1.PartialObjectMetadata:
		stored.(metav1.ObjectMetaAccessor).GetObjectMeta().(*metav1.ObjectMeta).DeepCopyInto(&target.ObjectMeta)
	case runtime.Unstructured:
		u, err := s.toUnstructured(stored)
		if err != nil {
			return err
		}
		target.SetUnstructuredContent(u.Object)
	default:
		reflect.ValueOf(target).Elem().Set(reflect.ValueOf(stored.DeepCopyObject()).Elem())
	}

	return nil
}

func (s *Server) toUnstructured(o client.Object) (*unstructured.Unstructured, error) {
	gvk, err := apiutil.GVKForObject(o, s.scheme)
	if err != nil {
		return nil, err
	}

	u := &unstructured.Unstructured{}
	u.Object, err = runtime.DefaultUnstructuredConverter.ToUnstructured(o)
	u.SetGroupVersionKind(gvk)

	return u, err
}

// toTyped returns a copy of a typed or unstructured object.
func (s *Server) toTyped(o any) (client.Object, error) {
	u, isUnstructured := o.(runtime.Unstructured)
	if !isUnstructured {
		return o.(runtime.Object).DeepCopyObject().(client.Object), nil
	}

	typed, err := s.scheme.New(u.GetObjectKind().GroupVersionKind())
	if err != nil {
		return nil, err
	}
	return typed.(client.Object), runtime.DefaultUnstructuredConverter.FromUnstructured(u.UnstructuredContent(), typed)
}

// KindOf returns the kind of an object. A typed one can be a nil pointer.
func KindOf(o runtime.Object) string {
	switch o.(type) {
	case runtime.Unstructured, *metav1.PartialObjectMetadata:
		return o.GetObjectKind().GroupVersionKind().Kind
	}

	return reflect.TypeOf(o).Elem().Name()
}

func itemKindOf(list client.ObjectList) string { return strings.TrimSuffix(KindOf(list), "List") }

func resourceOf(kind string) schema.GroupResource { return schema.GroupResource{Resource: kind} }

// fieldOf returns a top-level field of a typed object, or nil if its kind has none with that name.
func fieldOf(o client.Object, name string) any {
	if f := reflect.ValueOf(o).Elem().FieldByName(name); f.IsValid() {
		return f.Interface()
	}

	return nil
}

// withField returns a shallow copy of an object with a top-level field of another one.
func withField(o client.Object, name string, source client.Object) client.Object {
	changed := shallowCopy(o)
	if f := reflect.ValueOf(changed).Elem().FieldByName(name); f.IsValid() {
		f.Set(reflect.ValueOf(source).Elem().FieldByName(name))
	}

	return changed
}

func emptyLike(o client.Object) client.Object {
	return reflect.New(reflect.TypeOf(o).Elem()).Interface().(client.Object)
}

func shallowCopy(o client.Object) client.Object {
	copied := emptyLike(o)
	reflect.ValueOf(copied).Elem().Set(reflect.ValueOf(o).Elem())

	return copied
}
