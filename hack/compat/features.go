package main

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// features are the interfaces other than the Go API, by names such as "flag posnet up --dir".
type features map[string]attributes

// attributes describe a feature. The elements of a list are separated by commas.
type attributes map[string]string

// String returns a line for each feature: its name and its attributes, separated by tabs.
func (f features) String() string {
	var text strings.Builder
	for _, name := range slices.Sorted(maps.Keys(f)) {
		text.WriteString(name)
		for _, key := range slices.Sorted(maps.Keys(f[name])) {
			if value := f[name][key]; value != "" {
				fmt.Fprintf(&text, "\t%s=%s", key, value)
			}
		}
		text.WriteByte('\n')
	}
	return text.String()
}

func parseFeatures(lines []string) features {
	f := features{}
	for _, line := range lines {
		columns := strings.Split(line, "\t")
		f[columns[0]] = attributes{}
		for _, column := range columns[1:] {
			key, value, _ := strings.Cut(column, "=")
			f[columns[0]][key] = value
		}
	}
	return f
}

// breaks returns the features that a tree lacks or restricts.
func (f features) breaks(tree features) []string {
	var breaks []string
	for name, old := range f {
		current, exists := tree[name]
		if !exists {
			breaks = append(breaks, name+": removed")
			continue
		}

		both := attributes{}
		maps.Copy(both, old)
		maps.Copy(both, current)
		for key := range both {
			if !isCompatible(key, old[key], current[key]) {
				breaks = append(breaks, fmt.Sprintf("%s: %s changed from %q to %q", name, key, old[key], current[key]))
			}
		}
	}
	return breaks
}

// isCompatible reports whether an attribute may change from one value to another. An absent attribute is empty.
func isCompatible(key, old, current string) bool {
	switch key {
	case "arguments", "labels", "names", "columns", "subresources", "forms", "bases":
		return isSubset(old, current)
	case "required", "json":
		return isSubset(current, old)
	case "arity":
		return isAtMost(current, old)
	case "type", "enum":
		return current == "" || old != "" && isSubset(old, current)
	case "maximum", "maxLength", "maxItems", "maxProperties":
		return current == "" || isAtMost(old, current)
	case "minimum", "minLength", "minItems", "minProperties":
		return current == "" || isAtMost(current, old)
	case "pattern", "format":
		return current == "" || current == old
	case "value":
		return current == old || old == "string" && current == "stringArray" // the flag becomes repeatable
	default:
		return old == "" || current == old
	}
}

func isSubset(part, whole string) bool {
	elements := strings.Split(whole, ",")
	for element := range strings.SplitSeq(part, ",") {
		if element != "" && !slices.Contains(elements, element) {
			return false
		}
	}
	return true
}

func isAtMost(a, b string) bool {
	x, errX := strconv.ParseFloat(a, 64)
	y, errY := strconv.ParseFloat(b, 64)
	return errX == nil && errY == nil && x <= y
}

// list returns the value of an attribute that is a list.
func list(elements []string) string {
	return strings.Join(slices.Sorted(slices.Values(elements)), ",")
}
