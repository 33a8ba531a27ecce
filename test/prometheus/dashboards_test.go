package prometheus_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/grafana/grafana-foundation-sdk/go/cog"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/prometheus"
	"github.com/grafana/grafana-foundation-sdk/go/stat"
	"github.com/grafana/grafana-foundation-sdk/go/statetimeline"
	"github.com/grafana/grafana-foundation-sdk/go/table"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"
)

// readDashboards parses the dashboards. It rejects fields that Grafana does not know.
func readDashboards(t *testing.T) map[string]dashboard.Dashboard {
	t.Helper()
	schema := cog.NewRuntime()
	schema.RegisterDataqueryVariant(prometheus.VariantConfig())
	schema.RegisterPanelcfgVariant(stat.VariantConfig())
	schema.RegisterPanelcfgVariant(statetimeline.VariantConfig())
	schema.RegisterPanelcfgVariant(table.VariantConfig())
	schema.RegisterPanelcfgVariant(timeseries.VariantConfig())
	files, err := filepath.Glob("../../config/dashboards/*.json")
	check(t, err)
	all := map[string]dashboard.Dashboard{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		check(t, err)
		var strict, d dashboard.Dashboard
		if err := strict.UnmarshalJSONStrict(text); err != nil && err.Error() != "" { // an empty list of errors is not nil
			t.Errorf("%s: %v", file, err)
		}
		check(t, json.Unmarshal(text, &d))
		if err := d.Validate(); err != nil {
			t.Errorf("%s: %v", file, err)
		}
		all[filepath.Base(file)] = d
	}
	if len(all) != 2 {
		t.Fatalf("there are %d dashboards", len(all))
	}
	return all
}

var labelValues = regexp.MustCompile(`^label_values\((.*), (\w+)\)$`)

// dashboardQueries returns the queries of all panels and variables for a network.
func dashboardQueries(t *testing.T, namespace, network string) map[string]string {
	t.Helper()
	queries := map[string]string{}
	for file, d := range readDashboards(t) {
		for _, p := range d.Panels {
			if p.Panel == nil { // the title of a row
				continue
			}
			for _, target := range p.Panel.Targets {
				q := target.(*prometheus.Dataquery)
				queries[file+", "+*p.Panel.Title+", "+*q.RefId] = q.Expr
			}
		}
		for _, v := range d.Templating.List {
			if v.Type == dashboard.VariableTypeQuery {
				parts := labelValues.FindStringSubmatch(*v.Query.String)
				queries[file+", variable "+v.Name] = "count by (" + parts[2] + ") (" + parts[1] + ")"
			}
		}
	}
	variables := strings.NewReplacer("$namespace", namespace, "$network", network, "$__rate_interval", "30s")
	for panel, query := range queries {
		queries[panel] = variables.Replace(query)
	}
	return queries
}

// Grafana's default color mode depends on the panel and the version. Its default thresholds are green, and red from 80.
// With thresholds, a state timeline ignores the colors of its mappings.
func TestDashboardsChooseTheirColors(t *testing.T) {
	for file, d := range readDashboards(t) {
		for _, p := range d.Panels {
			if p.Panel == nil || p.Panel.Type != "stat" && p.Panel.Type != "state-timeline" {
				continue
			}

			name := file + ", " + *p.Panel.Title
			if p.Panel.FieldConfig == nil || p.Panel.FieldConfig.Defaults.Color == nil {
				t.Errorf("%s: the color mode is left to Grafana", name)
				continue
			}

			field := p.Panel.FieldConfig.Defaults
			usesThresholds := field.Color.Mode == dashboard.FieldColorModeIdThresholds
			if usesThresholds && (field.Thresholds == nil || len(field.Mappings) > 0) {
				t.Errorf("%s: the color mode thresholds needs thresholds, and no mappings", name)
			}
		}
	}
}
