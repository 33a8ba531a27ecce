package memcluster

import (
	"context"
	"errors"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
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

func (c *apiClient) Get(_ context.Context, key client.ObjectKey, o client.Object, _ ...client.GetOption) error {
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

	return c.read(Request{Verb: List, Kind: itemKindOf(list)}, func(objects store) error { return c.server.list(objects, list, selection) })
}

// write sends a request for an object, and copies the result to it if the response arrives.
func (c *apiClient) write(verb Verb, o client.Object, handle func(Request) (client.Object, error)) error {
	r := Request{Verb: verb, Kind: KindOf(o), Key: client.ObjectKeyFromObject(o)}

	var stored client.Object
	err := c.connection.send(r, func() (err error) {
		stored, err = handle(r)
		return err
	})
	if err != nil || verb == Delete {
		return err
	}

	return c.server.fill(o, stored)
}

// change is write for an object that must exist.
func (c *apiClient) change(verb Verb, o client.Object, handle func(old client.Object) (client.Object, error)) error {
	return c.write(verb, o, func(r Request) (client.Object, error) {
		old, err := c.server.objects.get(r.Kind, r.Key)
		if err != nil {
			return nil, err
		}
		return handle(old)
	})
}

func (c *apiClient) Create(_ context.Context, o client.Object, _ ...client.CreateOption) error {
	return c.write(Create, o, func(Request) (client.Object, error) {
		typed, err := c.server.toTyped(o)
		if err != nil {
			return nil, err
		}
		return c.server.create(typed)
	})
}

func (c *apiClient) Update(_ context.Context, o client.Object, _ ...client.UpdateOption) error {
	return c.update(Update, o)
}

func (c *apiClient) update(verb Verb, o client.Object) error {
	return c.change(verb, o, func(old client.Object) (client.Object, error) {
		typed, err := c.server.toTyped(o)
		if err != nil {
			return nil, err
		}
		return c.server.update(old, typed, verb == WriteStatus)
	})
}

func (c *apiClient) Patch(_ context.Context, o client.Object, patch client.Patch, _ ...client.PatchOption) error {
	return c.patch(Patch, o, patch)
}

func (c *apiClient) patch(verb Verb, o client.Object, patch client.Patch) error {
	data, err := patch.Data(o)
	if err != nil {
		return err
	}

	return c.change(verb, o, func(old client.Object) (client.Object, error) {
		return c.server.patch(old, patch.Type(), data, verb == WriteStatus)
	})
}

func (c *apiClient) Apply(_ context.Context, configuration runtime.ApplyConfiguration, _ ...client.ApplyOption) error {
	target, isUnstructured := configuration.(runtime.Unstructured)
	if !isUnstructured {
		return errors.New("only unstructured objects can be applied")
	}

	u := &unstructured.Unstructured{Object: target.UnstructuredContent()}
	err := c.write(Apply, u, func(Request) (client.Object, error) { return c.server.apply(u) })
	target.SetUnstructuredContent(u.Object)

	return err
}

func (c *apiClient) Delete(_ context.Context, o client.Object, options ...client.DeleteOption) error {
	return c.change(Delete, o, func(old client.Object) (client.Object, error) {
		return old, c.server.delete(old, (&client.DeleteOptions{}).ApplyOptions(options))
	})
}

func (c *apiClient) DeleteAllOf(ctx context.Context, kind client.Object, options ...client.DeleteAllOfOption) (err error) {
	selection := (&client.DeleteAllOfOptions{}).ApplyOptions(options)
	for _, o := range c.server.selected(c.server.objects, KindOf(kind), &selection.ListOptions) {
		err = errors.Join(err, c.Delete(ctx, o, &selection.DeleteOptions))
	}

	return err
}

func (c *apiClient) Status() client.SubResourceWriter { return statusClient{client: c} }

// SubResource knows only the status.
func (c *apiClient) SubResource(string) client.SubResourceClient { return statusClient{client: c} }

type statusClient struct {
	client.SubResourceClient // nil, as in apiClient

	client *apiClient
}

func (s statusClient) Update(_ context.Context, o client.Object, _ ...client.SubResourceUpdateOption) error {
	return s.client.update(WriteStatus, o)
}

func (s statusClient) Patch(_ context.Context, o client.Object, patch client.Patch, _ ...client.SubResourcePatchOption) error {
	return s.client.patch(WriteStatus, o, patch)
}
