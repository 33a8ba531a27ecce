package podcheck_test

import "testing"

func TestResources(t *testing.T) {
	checkTemplate(t, "resources: {*}", "resources.", []rule{
		{"the resources of a container", `requests: {cpu: 500m, memory: 1Gi, ephemeral-storage: 0}`, ""},
		{"no others without a domain", `requests: {storage: 1}`, "requests[storage]"},
		{"any of Kubernetes' own domain", `requests: {kubernetes.io/x: 500m}`, ""},
		{"an invalid name", `limits: {a/b/c: 1}`, "limits[a/b/c]"},
		{"a negative quantity", `limits: {memory: -1}`, "limits[memory]"},

		{"a request below its limit", `requests: {cpu: 1}, limits: {cpu: 2}`, ""},
		{"at its limit", `requests: {cpu: 1}, limits: {cpu: 1000m}`, ""},
		{"above it", `requests: {cpu: 1001m}, limits: {cpu: 1}`, "requests[cpu]"},
		{"both are rounded up to thousandths", `requests: {cpu: 1200u}, limits: {cpu: 1100u}`, ""},

		{"an extended resource", `requests: {example.com/gpu: 2}, limits: {example.com/gpu: 2}`, ""},
		{"needs no request", `limits: {example.com/gpu: 2}`, ""},
		{"but a limit, even for none", `requests: {example.com/gpu: 0}`, "requests[example.com/gpu]"},
		{"cannot be overcommitted", `requests: {example.com/gpu: 1}, limits: {example.com/gpu: 2}`, "requests[example.com/gpu]"},
		{"has no fractions", `limits: {example.com/gpu: 1500m}`, "limits[example.com/gpu]"},
		{"is not named like a quota", `limits: {requests.example.com/gpu: 1}`, "limits[requests.example.com/gpu]"},

		{"huge pages with a request for cpu", `requests: {cpu: 1}, limits: {hugepages-2Mi: 4Mi}`, ""},
		{"with a limit for memory", `limits: {memory: 1Gi, hugepages-1Gi: 1Gi}`, ""},
		{"they cannot be overcommitted", `requests: {hugepages-2Mi: 2Mi}, limits: {cpu: 1, hugepages-2Mi: 4Mi}`, "requests[hugepages-2Mi]"},
		{"part of a page", `limits: {cpu: 1, hugepages-2Mi: 3Mi}`, "limits[hugepages-2Mi]"},
		{"no page size", `limits: {cpu: 1, hugepages-x: 0}`, "limits[hugepages-x]"},
		{"a page size of 0", `limits: {cpu: 1, hugepages-0: 0}`, "limits[hugepages-0]"},
		{"a page size with an exponent", `limits: {cpu: 1, hugepages-1e3: 1000}`, "limits[hugepages-1e3]"},
	})
}

func TestHugePagesNeedCPUOrMemory(t *testing.T) {
	checkTemplate(t, "*", "", []rule{
		{"with another resource", `resources: {limits: {hugepages-2Mi: 2Mi, ephemeral-storage: 1Gi}}`, "resources"},
		{"that resource alone", `resources: {limits: {ephemeral-storage: 1Gi}}`, ""},
	})
}
