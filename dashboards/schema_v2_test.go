package dashboards

import (
	"encoding/json"
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// The newer schema says the same as the classic one: read back, it is that.
func TestSchemasAgree(t *testing.T) {
	cfg := Defaults()
	cfg.Value.Amount = 4 // and all panels
	files, err := Generate(cfg)
	require.NoError(t, err)
	boards, err := All(cfg)
	require.NoError(t, err)
	for _, d := range boards {
		var classic, modern object
		require.NoError(t, json.Unmarshal(files["grafana/dashboards/"+d.UID+".json"], &classic))
		require.NoError(t, json.Unmarshal(files["grafana/v2/"+d.UID+".json"], &modern))
		for _, key := range []string{"fiscalYearStartMonth", "graphTooltip", "schemaVersion", "timezone", "version"} {
			delete(classic, key)
		}
		for _, p := range list(classic["panels"]) {
			if row := p.(object); row["type"] == "row" {
				delete(row, "id")
			}
		}
		back := older(modern)
		for _, key := range slices.Sorted(maps.Keys(classic)) {
			require.Equal(t, classic[key], back[key], "%s: %s", d.UID, key)
		}
	}
}

// at follows keys into an object.
func at(v any, keys ...string) any {
	for _, key := range keys {
		of, _ := v.(object)
		v = of[key]
	}
	return v
}

func list(v any) []any { l, _ := v.([]any); return l }

// some copies those values that there are.
func some(from any, keys ...string) object {
	to := object{}
	for _, key := range keys {
		if v := at(from, key); v != nil && v != "" && v != false {
			to[key] = v
		}
	}
	return to
}

// older reads a dashboard of the newer schema into the classic one.
func older(d object) object {
	spec, when := at(d, "spec"), at(d, "spec", "timeSettings")
	variables, marks, panels := []any{}, []any{}, []any{}
	for _, v := range list(at(spec, "variables")) {
		variables = append(variables, olderVariable(at(v, "kind"), at(v, "spec")))
	}
	for _, m := range list(at(spec, "annotations")) {
		mark := some(at(m, "spec"), "name", "enable", "iconColor")
		maps.Copy(mark, at(m, "spec", "legacyOptions").(object))
		mark["datasource"], mark["expr"] = sourceOf(at(m, "spec", "query")), at(m, "spec", "query", "spec", "expr")
		marks = append(marks, mark)
	}
	y := 0.0
	for _, r := range list(at(spec, "layout", "spec", "rows")) {
		row, inside := some(at(r, "spec"), "title"), []any{}
		row["type"], row["collapsed"], row["gridPos"] = "row", at(r, "spec", "collapse"), object{"x": 0.0, "y": y, "w": 24.0, "h": 1.0}
		top := y + 1
		for _, item := range list(at(r, "spec", "layout", "spec", "items")) {
			item := at(item, "spec")
			p := olderPanel(at(spec, "elements", at(item, "element", "name").(string), "spec"))
			place := object{"x": at(item, "x"), "y": top + at(item, "y").(float64), "w": at(item, "width"), "h": at(item, "height")}
			p["gridPos"], y = place, max(y, place["y"].(float64)+place["h"].(float64))
			inside = append(inside, p)
		}
		if row["collapsed"] == true {
			row["panels"], panels = inside, append(panels, row)
		} else {
			row["panels"], panels = []any{}, append(append(panels, row), inside...)
		}
	}
	return object{
		"uid": at(d, "metadata", "name"), "title": at(spec, "title"), "description": at(spec, "description"), "tags": at(spec, "tags"),
		"editable": at(spec, "editable"), "links": at(spec, "links"), "time": some(when, "from", "to"), "refresh": at(when, "autoRefresh"),
		"weekStart": at(when, "weekStart"), "templating": object{"list": variables}, "annotations": object{"list": marks}, "panels": panels,
	}
}

func sourceOf(query any) object {
	return object{"type": at(query, "group"), "uid": at(query, "datasource", "name")}
}

func olderVariable(kind, spec any) object {
	v := some(spec, "name", "label", "current", "definition", "allValue", "regex", "multi", "includeAll")
	if at(spec, "hide") == "hideVariable" {
		v["hide"] = 2.0
	}
	switch kind {
	case "DatasourceVariable":
		v["type"], v["query"] = "datasource", at(spec, "pluginId")
	case "CustomVariable":
		v["type"], v["query"], v["options"] = "custom", at(spec, "query"), at(spec, "options")
	default:
		v["type"], v["query"], v["datasource"] = "query", at(spec, "query", "spec", "query"), sourceOf(at(spec, "query"))
		v["refresh"] = map[any]any{"onDashboardLoad": 1.0, "onTimeRangeChanged": 2.0}[at(spec, "refresh")]
		v["sort"] = map[any]any{"alphabeticalAsc": 1.0, "alphabeticalCaseInsensitiveAsc": 5.0}[at(spec, "sort")]
	}
	return v
}

func olderPanel(spec any) object {
	p, data := some(spec, "id", "title", "description"), at(spec, "data", "spec")
	maps.Copy(p, some(at(data, "queryOptions"), "interval", "maxDataPoints"))
	p["type"], p["options"], p["fieldConfig"] = at(spec, "vizConfig", "group"), at(spec, "vizConfig", "spec", "options"), at(spec, "vizConfig", "spec", "fieldConfig")
	targets, changes := []any{}, []any{}
	for _, q := range list(at(data, "queries")) {
		query := at(q, "spec", "query")
		target := maps.Clone(at(query, "spec").(object))
		target["refId"], p["datasource"] = at(q, "spec", "refId"), sourceOf(query)
		if at(query, "group") == "datasource" {
			target["datasource"] = sourceOf(query)
		}
		targets = append(targets, target)
	}
	for _, c := range list(at(data, "transformations")) {
		changes = append(changes, some(at(c, "spec"), "id", "options"))
	}
	if p["targets"] = targets; len(changes) > 0 {
		p["transformations"] = changes
	}
	return p
}
