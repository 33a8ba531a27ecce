package memcluster

import (
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Cache is that of a manager. It changes only in Sync, so each kind can lag by any number of changes.
type Cache struct {
	options   cache.Options
	selectors map[string]labels.Selector // by kind
	objects   store
	pending   []pendingEvent
	isClosed  bool
}

type pendingEvent struct {
	Event
	version int
}

// NewCache returns an empty cache. Its first Sync lists the objects. Of the options, it uses the selectors of labels and
// the default transform.
func (s *Server) NewCache(options cache.Options) *Cache {
	c := &Cache{options: options, selectors: map[string]labels.Selector{}, objects: store{}}
	for kind, settings := range options.ByObject {
		c.selectors[KindOf(kind)] = settings.Label
	}

	for _, kind := range slices.Sorted(maps.Keys(s.objects)) {
		for _, o := range s.selected(s.objects, kind, &client.ListOptions{}) {
			c.pending = append(c.pending, pendingEvent{Event: Event{Kind: kind, New: o}})
		}
	}
	s.Watch(func(e Event) {
		if !c.isClosed {
			c.pending = append(c.pending, pendingEvent{e, s.version})
		}
	})

	return c
}

// Close ends the watch.
func (c *Cache) Close() {
	c.isClosed = true
	c.pending = nil
}

// Sync applies the changes of each kind up to a version of the server, and reports each one as an informer would.
func (c *Cache) Sync(upTo func(kind string) int, notify func(Event)) error {
	var later []pendingEvent
	for _, e := range c.pending {
		if e.version > upTo(e.Kind) {
			later = append(later, e)
			continue
		}

		seen, err := c.filter(e.Event)
		if err != nil {
			return err
		}
		if seen.Old != nil || seen.New != nil {
			c.objects.apply(seen)
			notify(seen)
		}
	}

	c.pending = later
	return nil
}

// filter returns a change as the cache sees it. An object that loses its labels seems deleted.
func (c *Cache) filter(e Event) (seen Event, err error) {
	seen.Kind = e.Kind
	if e.Old != nil {
		seen.Old = c.objects[e.Kind][client.ObjectKeyFromObject(e.Old)]
	}

	selector := c.selectors[e.Kind]
	if e.New == nil || (selector != nil && !selector.Matches(labels.Set(e.New.GetLabels()))) {
		return seen, nil
	}

	seen.New = e.New.DeepCopyObject().(client.Object)
	if transform := c.options.DefaultTransform; transform != nil {
		_, err = transform(seen.New) // in place
	}
	return seen, err
}
