package podcheck

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/api/validate/content"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

func (c *checker) checkResources(path *field.Path, r corev1.ResourceRequirements) {
	requests := c.checkQuantities(path.Child("requests"), r.Requests)
	limits := c.checkQuantities(path.Child("limits"), r.Limits)

	for _, name := range slices.Sorted(maps.Keys(requests)) {
		at := path.Child("requests").Key(string(name))
		request := requests[name]

		switch limit, hasLimit := limits[name]; {
		case isExtended(name) || isHugePages(name):
			c.require(hasLimit && request.Equal(limit), at, request.String(), "this resource needs a limit that equals its request")
		case hasLimit:
			c.require(request.Cmp(limit) <= 0, at, request.String(), "must not be more than the limit of "+limit.String())
		}
	}

	names := slices.Concat(slices.Collect(maps.Keys(requests)), slices.Collect(maps.Keys(limits)))
	hasCPUOrMemory := slices.Contains(names, corev1.ResourceCPU) || slices.Contains(names, corev1.ResourceMemory)
	if slices.ContainsFunc(names, isHugePages) && !hasCPUOrMemory {
		c.add(field.Required(path, "huge pages need a request or a limit for cpu or memory"))
	}
}

// checkQuantities returns the list as the API server stores it: rounded up to thousandths.
func (c *checker) checkQuantities(path *field.Path, list corev1.ResourceList) corev1.ResourceList {
	rounded := corev1.ResourceList{}
	for _, name := range slices.Sorted(maps.Keys(list)) {
		quantity := list[name].DeepCopy()
		quantity.RoundUp(resource.Milli)
		rounded[name] = quantity

		c.checkQuantity(path.Key(string(name)), name, quantity)
	}

	return rounded
}

func (c *checker) checkQuantity(path *field.Path, name corev1.ResourceName, q resource.Quantity) {
	c.checkFormat(path, string(name), content.IsLabelKey)
	c.require(q.Sign() >= 0, path, q.String(), "must not be negative")

	switch {
	case isHugePages(name):
		size := pageSize(name)
		c.require(size > 0 && q.Value()%size == 0, path, q.String(), "must be a multiple of a page size such as that of hugepages-2Mi")
	case isExtended(name):
		c.require(q.MilliValue()%1000 == 0, path, q.String(), "must be an integer")
		c.require(!strings.HasPrefix(string(name), corev1.DefaultResourceRequestsPrefix), path, name, "is the name of a quota")
	case !strings.Contains(string(name), "/"):
		checkEnum(c, path, name, corev1.ResourceCPU, corev1.ResourceMemory, corev1.ResourceEphemeralStorage)
	}
}

// hugePages matches the name of a page size. It has no exponent, with which a quantity can take minutes to parse.
var hugePages = regexp.MustCompile(`^hugepages-([0-9]{1,18}(?:[KMGT]i|[kMGT])?)$`)

// pageSize returns the bytes in the name of a resource; 0: the name is invalid.
func pageSize(name corev1.ResourceName) int64 {
	match := hugePages.FindStringSubmatch(string(name))
	if match == nil {
		return 0
	}

	size := resource.MustParse(match[1])
	return size.Value()
}

func isExtended(name corev1.ResourceName) bool {
	return strings.Contains(string(name), "/") && !strings.Contains(string(name), corev1.ResourceDefaultNamespacePrefix)
}

func isHugePages(name corev1.ResourceName) bool {
	return strings.HasPrefix(string(name), corev1.ResourceHugePagesPrefix)
}
