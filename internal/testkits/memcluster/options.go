package memcluster

import (
	"fmt"
	"reflect"
	"slices"
)

// implementedOptions are the fields that the options of a request may set. FieldManager has no effect, because there are no
// managed fields, and each apply behaves as with Force.
var implementedOptions = []string{
	"Namespace", "LabelSelector", "FieldSelector", "Limit", "Continue", "UnsafeDisableDeepCopy",
	"DryRun", "FieldManager", "Force",
	"GracePeriodSeconds", "Preconditions", "PropagationPolicy",
}

// checkOptions rejects each other field that is set in a struct of options, such as *client.ListOptions.
func checkOptions(options any) {
	fields := reflect.ValueOf(options).Elem()
	for i := range fields.NumField() {
		if fields.Field(i).IsZero() {
			continue
		}

		switch f := fields.Type().Field(i); {
		case f.Anonymous:
			checkOptions(fields.Field(i).Addr().Interface())
		case !slices.Contains(implementedOptions, f.Name):
			reject(fmt.Sprintf("the option %s of %s", f.Name, fields.Type()))
		}
	}
}

// reject panics, because the operator would only log an error, and the test could still pass.
func reject(feature string) { panic("memcluster does not implement " + feature) }
