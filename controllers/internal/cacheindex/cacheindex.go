// Package cacheindex finds the objects of one network in the operator's cache. A label selector would visit all
// objects of the namespace, so that the time of a reconcile would grow with the number of networks.
package cacheindex

import (
	"context"
	"fmt"

	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/posnet/posnet/api/v1alpha1"
)

const networkField = "network"

// OfNetwork selects the objects that have the label of a network. It works only with a cache that has the index.
func OfNetwork(name string) client.ListOption { return client.MatchingFields{networkField: name} }

// Source adds the index for a kind when its controller starts, and reports no events. An index that is added earlier
// would also make a replica that is not the leader fill its cache.
func Source(cache client.FieldIndexer, kind client.Object) source.Source {
	return source.Func(func(ctx context.Context, _ workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
		err := cache.IndexField(ctx, kind, networkField, func(o client.Object) []string {
			return []string{o.GetLabels()[v1alpha1.LabelNetwork]}
		})
		if err != nil && ctx.Err() == nil {
			return fmt.Errorf("index %T by network: %w", kind, err)
		}

		return nil
	})
}
