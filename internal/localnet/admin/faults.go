package admin

import (
	"context"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/livefault"
)

// addFaultRoutes serves the methods of a target.
func addFaultRoutes(mux *http.ServeMux, target livefault.Target) {
	handle := func(method string, f func(*http.Request) (any, error)) {
		mux.Handle("POST /faults/"+method, serveCall(f))
	}

	handle("check", func(r *http.Request) (any, error) { return target.Check(r.Context(), r.FormValue("fault")) })
	handle("list", func(r *http.Request) (any, error) { return target.List(r.Context()) })
	handle("clear", func(r *http.Request) (any, error) { return nil, target.Clear(r.Context(), "") })
	handle("end", func(r *http.Request) (any, error) {
		return nil, target.Clear(r.Context(), livefault.Selection(r.FormValue("fault")))
	})
	handle("add", func(r *http.Request) (any, error) {
		d, err := time.ParseDuration(r.FormValue("for"))
		if err != nil {
			return nil, err
		}
		return target.Add(r.Context(), r.FormValue("fault"), d)
	})

	mux.Handle("POST /faults/wipe", serveProgress(func(r *http.Request, report func(wipeProgress)) error {
		o := livefault.WipeOptions{AcceptsLoss: r.FormValue("acceptsLoss") == "true"}
		o.Progress = func(state string) { report(wipeProgress{State: state}) }

		result, err := target.Wipe(r.Context(), r.FormValue("fault"), o)
		if err == nil {
			report(wipeProgress{Result: &result})
		}
		return err
	}))
}

// wipeProgress has either the state of a wipe, or its result.
type wipeProgress struct {
	State  string                `json:"state,omitempty"`
	Result *v1alpha1.FaultStatus `json:"result,omitempty"`
}

// Faults returns the faults of the network.
func (n *Network) Faults() livefault.Target { return faultClient{n} }

type faultClient struct{ network *Network }

func (c faultClient) Check(ctx context.Context, fault string) (harm string, err error) {
	err = c.call(ctx, "check", url.Values{"fault": {fault}}, &harm)
	return harm, err
}

func (c faultClient) Add(ctx context.Context, fault string, d time.Duration) (s v1alpha1.FaultStatus, err error) {
	err = c.call(ctx, "add", url.Values{"fault": {fault}, "for": {d.String()}}, &s)
	return s, err
}

func (c faultClient) Wipe(ctx context.Context, fault string, o livefault.WipeOptions) (s v1alpha1.FaultStatus, err error) {
	args := url.Values{"fault": {fault}, "acceptsLoss": {strconv.FormatBool(o.AcceptsLoss)}}
	err = follow(ctx, c.network, "/faults/wipe?"+args.Encode(), func(p wipeProgress) {
		if p.Result != nil {
			s = *p.Result
		} else {
			o.Report(p.State)
		}
	})

	return s, err
}

func (c faultClient) List(ctx context.Context) (faults []v1alpha1.FaultStatus, err error) {
	err = c.call(ctx, "list", nil, &faults)
	return faults, err
}

// Clear ends the selected faults, or all of them if the selection is empty.
func (c faultClient) Clear(ctx context.Context, faults livefault.Selection) error {
	if faults == "" {
		return c.call(ctx, "clear", nil, new(any))
	}
	return c.call(ctx, "end", url.Values{"fault": {string(faults)}}, new(any))
}

func (c faultClient) call(ctx context.Context, method string, args url.Values, result any) error {
	return c.network.call(ctx, "/faults/"+method, args, result)
}
