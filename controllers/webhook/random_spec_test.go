package webhook_test

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
)

// choices are the values of a field. The first ones are valid in some context, the others mostly not.
type choices struct{ common, rare []string }

var (
	labelKeys   = choices{[]string{"team", "example.com/tier", "posnet.dev/network"}, []string{"", "a b", "a/b/c", "Example.com/x", "-a"}}
	labelValues = choices{[]string{"blue", "7", ""}, []string{"ann@example.com", "a b", "-a"}}
	objectNames = choices{[]string{"gold"}, []string{"", "Gold", "a_b", "a.b"}}
	cidrs       = choices{[]string{"10.0.0.0/8", "10.1.0.0/16", "2001:db8::/32"}, []string{"", "10.0.0.1", "all"}}
	quantities  = choices{[]string{"2", "4Mi", "1Gi", "0"}, []string{"-1", "500m", "3Mi", "1100u", "1200u"}}

	resourceNames = choices{
		[]string{"cpu", "memory", "ephemeral-storage", "example.com/gpu", "hugepages-2Mi"},
		[]string{"CPU", "storage", "hugepages-x", "kubernetes.io/x", "requests.example.com/gpu", "a/b/c"},
	}
)

// choicesByField has the fields that take other strings than labelValues. They are named FIELD or TYPE.FIELD.
var choicesByField = map[string]choices{
	"Key": labelKeys, "TopologyKey": labelKeys, "Namespaces": objectNames, "PriorityClassName": objectNames,
	"RuntimeClassName": objectNames, "CIDR": cidrs, "Except": cidrs, "Requests": quantities, "Limits": quantities,

	"MatchLabelKeys":    {[]string{"zone", "rack"}, []string{"a b"}},
	"MismatchLabelKeys": {[]string{"host", "rack"}, []string{"a b"}},
	"Image":             {[]string{"posnet:v1"}, []string{" posnet:v1"}},
	"Effect":            {[]string{"NoExecute", "NoSchedule", "PreferNoSchedule"}, []string{"Never"}},
	"WhenUnsatisfiable": {[]string{"DoNotSchedule", "ScheduleAnyway"}, []string{"", "Never"}},

	"NodeAffinityPolicy": {[]string{"Honor", "Ignore"}, []string{"honor"}},
	"NodeTaintsPolicy":   {[]string{"Honor", "Ignore"}, []string{""}},

	"Toleration.Operator":               {[]string{"Equal", "Exists"}, []string{"In"}},
	"LabelSelectorRequirement.Operator": {[]string{"In", "NotIn", "Exists"}, []string{"Gt", ""}},
	"NodeSelectorRequirement.Operator":  {[]string{"In", "NotIn", "DoesNotExist", "Gt"}, []string{"Equal", ""}},
	"NodeSelectorRequirement.Key":       {[]string{"metadata.name", "metadata.name", "zone"}, labelKeys.rare},
}

// skippedFields are those that the schema checks, or whose validity depends on the version of Kubernetes.
var skippedFields = []string{"Env", "ImagePullPolicy", "Claims"}

// filler sets random fields of any type, so that a new field of the API is covered, too.
type filler struct{ *rand.Rand }

func (f filler) pick(c choices) string {
	if f.IntN(8) == 0 {
		return c.rare[f.IntN(len(c.rare))]
	}

	return c.common[f.IntN(len(c.common))]
}

// fill sets a value. Its strings are from c.
func (f filler) fill(v reflect.Value, c choices) {
	switch v.Kind() {
	case reflect.String:
		v.SetString(f.pick(c))
	case reflect.Int32, reflect.Int64:
		v.SetInt([]int64{1, 1, 1, 1, 2, 100, 100, 101, 0, -1}[f.IntN(10)])
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		f.fill(v.Elem(), c)
	case reflect.Slice:
		for range 1 + f.IntN(4)/3 {
			v.Set(reflect.Append(v, f.value(v.Type().Elem(), c)))
		}
	case reflect.Map:
		f.fillMap(v, c)
	case reflect.Struct:
		f.fillStruct(v)
	}
}

func (f filler) value(t reflect.Type, c choices) reflect.Value {
	if t == reflect.TypeFor[resource.Quantity]() {
		return reflect.ValueOf(resource.MustParse(f.pick(c)))
	}

	v := reflect.New(t).Elem()
	f.fill(v, c)
	return v
}

func (f filler) fillMap(v reflect.Value, c choices) {
	keys := labelKeys
	if v.Type().Key().Name() == "ResourceName" {
		keys = resourceNames
	}

	v.Set(reflect.MakeMap(v.Type()))
	for range 1 + f.IntN(2) {
		v.SetMapIndex(f.value(v.Type().Key(), keys), f.value(v.Type().Elem(), c))
	}
}

// fillStruct sets the required fields, and few others: one error in a large value would hide all the rest.
func (f filler) fillStruct(v reflect.Value) {
	for field, value := range v.Fields() {
		isRequired := !strings.Contains(field.Tag.Get("json"), ",omit")
		if !slices.Contains(skippedFields, field.Name) && (isRequired || f.IntN(5) < 2) {
			f.fill(value, choicesOf(v.Type(), field.Name))
		}
	}
}

// fillField sets one field of a struct, which is given by a pointer.
func (f filler) fillField(object any, name string) {
	v := reflect.ValueOf(object).Elem()
	f.fill(v.FieldByName(name), choicesOf(v.Type(), name))
}

func choicesOf(owner reflect.Type, field string) choices {
	for _, name := range []string{owner.Name() + "." + field, field} {
		if c, exists := choicesByField[name]; exists {
			return c
		}
	}

	return labelValues
}
