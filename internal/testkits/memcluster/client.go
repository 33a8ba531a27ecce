package memcluster

import (
	"context"
	"errors"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Client returns a client that sends all requests to the server.
func (c *Connection) Client() client.WithWatch { return &apiClient{connection: c, server: c.server} }

// CachedClient returns the client of a manager, which reads from a cache.
func (c *Connection) CachedClient(cache *Cache) client.WithWatch {
	return &apiClient{connection: c, server: c.server, cache: cache}
}

type apiClient struct {
	client.WithWatch // nil: the methods that no operator needs panic

	connection *Connection
	server     *Server
	cache      *Cache // optional
}

func (c *apiClient) Scheme() *runtime.Scheme { return c.server.scheme }

func (c *apiClient) read(r Request, from func(store) error) error {
	if c.cache != nil {
		return from(c.cache.objects)
	}

	return c.connection.send(r, func() error { return from(c.server.objects) })
}

func (c *apiClient) Get(_ context.Context, key client.ObjectKey, o client.Object, options ...client.GetOption) error {
	checkOptions((&client.GetOptions{}).ApplyOptions(options))

	r := Request{Verb: Get, Kind: KindOf(o), Key: key}
	if _, isMetadata := o.(*metav1.PartialObjectMetadata); isMetadata {
		r.Verb = GetMetadata
	}

	var stored client.Object
	err := c.read(r, func(objects store) (err error) {
		stored, err = objects.get(r.Kind, key)
		return err
	})
	if err != nil {
		return err
	}

	return c.server.fill(o, stored)
}

func (c *apiClient) List(_ context.Context, list client.ObjectList, options ...client.ListOption) error {
	selection := (&client.ListOptions{}).ApplyOptions(options)
	checkOptions(selection)
	if c.cache != nil && isPaged(selection) {
		reject("pages of a cache")
	}

	return c.read(Request{Verb: List, Kind: itemKindOf(list)}, func(objects store) error { return c.server.list(objects, list, selection) })
}

// write sends a request for an object, and copies the result to it if the response arrives. dryRun is that option of the request.
func (c *apiClient) write(verb Verb, o client.Object, dryRun []string, handle func(*Server) (client.Object, error)) error {
	r := Request{Verb: verb, Kind: KindOf(o), Key: client.ObjectKeyFromObject(o)}

	var stored client.Object
	err := c.connection.send(r, func() (err error) {
		if len(dryRun) > 0 {
			stored, err = c.server.dryRun(r, handle)
		} else {
			stored, err = handle(c.server)
		}
		return err
	})
	if err != nil || verb == Delete {
		return err
	}

	return c.server.fill(o, stored)
}

// change is write for an object that must exist.
func (c *apiClient) change(verb Verb, o client.Object, dryRun []string, handle func(*Server, client.Object) (client.Object, error)) error {
	return c.write(verb, o, dryRun, func(s *Server) (client.Object, error) {
		old, err := s.objects.get(KindOf(o), client.ObjectKeyFromObject(o))
		if err != nil {
			return nil, err
		}
		return handle(s, old)
	})
}

func (c *apiClient) Create(_ context.Context, o client.Object, options ...client.CreateOption) error {
	settings := (&client.CreateOptions{}).ApplyOptions(options)
	checkOptions(settings)

	return c.write(Create, o, settings.DryRun, func(s *Server) (client.Object, error) {
		typed, err := s.toTyped(o)
		if err != nil {
			return nil, err
		}
		return s.create(typed)
	})
}

func (c *apiClient) Update(_ context.Context, o client.Object, options ...client.UpdateOption) error {
	settings := (&client.UpdateOptions{}).ApplyOptions(options)
	checkOptions(settings)

	return c.update(Update, o, settings.DryRun)
}

func (c *apiClient) update(verb Verb, o client.Object, dryRun []string) error {
	return c.change(verb, o, dryRun, func(s *Server, old client.Object) (client.Object, error) {
		typed, err := s.toTyped(o)
		if err != nil {
			return nil, err
		}
		return s.update(old, typed, verb == WriteStatus)
	})
}

func (c *apiClient) Patch(_ context.Context, o client.Object, patch client.Patch, options ...client.PatchOption) error {
	settings := (&client.PatchOptions{}).ApplyOptions(options)
	checkOptions(settings)

	return c.patch(Patch, o, patch, settings.DryRun)
}

func (c *apiClient) patch(verb Verb, o client.Object, patch client.Patch, dryRun []string) error {
	data, err := patch.Data(o)
	if err != nil {
		return err
	}

	return c.change(verb, o, dryRun, func(s *Server, old client.Object) (client.Object, error) {
		return s.patch(old, patch.Type(), data, verb == WriteStatus)
	})
}

func (c *apiClient) Apply(_ context.Context, configuration runtime.ApplyConfiguration, options ...client.ApplyOption) error {
	settings := (&client.ApplyOptions{}).ApplyOptions(options)
	checkOptions(settings)

	target, isUnstructured := configuration.(runtime.Unstructured)
	if !isUnstructured {
		return errors.New("only unstructured objects can be applied")
	}

	u := &unstructured.Unstructured{Object: target.UnstructuredContent()}
	err := c.write(Apply, u, settings.DryRun, func(s *Server) (client.Object, error) { return s.apply(u) })
	target.SetUnstructuredContent(u.Object)

	return err
}

func (c *apiClient) Delete(_ context.Context, o client.Object, options ...client.DeleteOption) error {
	settings := (&client.DeleteOptions{}).ApplyOptions(options)
	checkOptions(settings)
	if ptr.Equal(settings.PropagationPolicy, new(metav1.DeletePropagationForeground)) {
		reject("deletion in the foreground")
	}

	return c.change(Delete, o, settings.DryRun, func(s *Server, old client.Object) (client.Object, error) {
		return old, s.delete(old, settings)
	})
}

func (c *apiClient) DeleteAllOf(ctx context.Context, kind client.Object, options ...client.DeleteAllOfOption) (err error) {
	selection := (&client.DeleteAllOfOptions{}).ApplyOptions(options)
	checkOptions(selection)
	if isPaged(&selection.ListOptions) {
		reject("the deletion of a page")
	}

	for _, o := range c.server.selected(c.server.objects, KindOf(kind), &selection.ListOptions) {
		err = errors.Join(err, c.Delete(ctx, o, &selection.DeleteOptions))
	}

	return err
}

func (c *apiClient) Status() client.SubResourceWriter { return statusClient{client: c} }

func (c *apiClient) SubResource(name string) client.SubResourceClient {
	if name != "status" {
		reject("the subresource " + name)
	}

	return statusClient{client: c}
}

type statusClient struct {
	client.SubResourceClient // nil, as in apiClient

	client *apiClient
}

func (s statusClient) Update(_ context.Context, o client.Object, options ...client.SubResourceUpdateOption) error {
	settings := (&client.SubResourceUpdateOptions{}).ApplyOptions(options)
	checkOptions(settings)

	return s.client.update(WriteStatus, o, settings.DryRun)
}

func (s statusClient) Patch(_ context.Context, o client.Object, patch client.Patch, options ...client.SubResourcePatchOption) error {
	settings := (&client.SubResourcePatchOptions{}).ApplyOptions(options)
	checkOptions(settings)

	return s.client.patch(WriteStatus, o, patch, settings.DryRun)
}
