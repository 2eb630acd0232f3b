package dashboards

import (
	"encoding/json"
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestV2SchemaConvertsBackToClassic(t *testing.T) {
	cfg := Defaults()
	cfg.Value.Amount = 4 // enables the optional panel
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
		for _, p := range jsonList(classic["panels"]) {
			if row := p.(object); row["type"] == "row" {
				delete(row, "id")
			}
		}
		back := toClassic(modern)
		for _, key := range slices.Sorted(maps.Keys(classic)) {
			require.Equal(t, classic[key], back[key], "%s: %s", d.UID, key)
		}
	}
}

// jsonPath returns the value at a path of keys in decoded JSON, or nil if there is none.
func jsonPath(v any, keys ...string) any {
	for _, key := range keys {
		obj, _ := v.(object)
		v = obj[key]
	}
	return v
}

func jsonList(v any) []any { l, _ := v.([]any); return l }

// pickNonZero copies the given keys, except those whose values are missing, empty or false.
func pickNonZero(from any, keys ...string) object {
	to := object{}
	for _, key := range keys {
		if v := jsonPath(from, key); v != nil && v != "" && v != false {
			to[key] = v
		}
	}
	return to
}

// toClassic converts a dashboard from the v2 schema to the classic schema.
func toClassic(d object) object {
	spec, when := jsonPath(d, "spec"), jsonPath(d, "spec", "timeSettings")
	variables, marks, panels := []any{}, []any{}, []any{}
	for _, v := range jsonList(jsonPath(spec, "variables")) {
		variables = append(variables, toClassicVariable(jsonPath(v, "kind"), jsonPath(v, "spec")))
	}
	for _, m := range jsonList(jsonPath(spec, "annotations")) {
		mark := pickNonZero(jsonPath(m, "spec"), "name", "iconColor", "hide")
		mark["enable"] = jsonPath(m, "spec", "enable")
		maps.Copy(mark, jsonPath(m, "spec", "legacyOptions").(object))
		mark["datasource"], mark["expr"] = datasourceOf(jsonPath(m, "spec", "query")), jsonPath(m, "spec", "query", "spec", "expr")
		marks = append(marks, mark)
	}
	y := 0.0
	for _, r := range jsonList(jsonPath(spec, "layout", "spec", "rows")) {
		row, inside := pickNonZero(jsonPath(r, "spec"), "title"), []any{}
		row["type"], row["collapsed"], row["gridPos"] = "row", jsonPath(r, "spec", "collapse"), object{"x": 0.0, "y": y, "w": 24.0, "h": 1.0}
		top := y
		if jsonPath(r, "spec", "hideHeader") == false {
			panels = append(panels, row)
			top++
		}
		for _, item := range jsonList(jsonPath(r, "spec", "layout", "spec", "items")) {
			item := jsonPath(item, "spec")
			p := toClassicPanel(jsonPath(spec, "elements", jsonPath(item, "element", "name").(string), "spec"))
			place := object{"x": jsonPath(item, "x"), "y": top + jsonPath(item, "y").(float64), "w": jsonPath(item, "width"), "h": jsonPath(item, "height")}
			p["gridPos"], y = place, max(y, place["y"].(float64)+place["h"].(float64))
			inside = append(inside, p)
		}
		if row["collapsed"] == true {
			row["panels"] = inside
		} else {
			row["panels"], panels = []any{}, append(panels, inside...)
		}
	}
	return object{
		"uid": jsonPath(d, "metadata", "name"), "title": jsonPath(spec, "title"), "description": jsonPath(spec, "description"), "tags": jsonPath(spec, "tags"),
		"editable": jsonPath(spec, "editable"), "links": jsonPath(spec, "links"), "time": pickNonZero(when, "from", "to"), "refresh": jsonPath(when, "autoRefresh"),
		"timepicker": object{"quick_ranges": jsonPath(when, "quickRanges")},
		"weekStart":  jsonPath(when, "weekStart"), "templating": object{"list": variables}, "annotations": object{"list": marks}, "panels": panels,
	}
}

func datasourceOf(query any) object {
	return object{"type": jsonPath(query, "group"), "uid": jsonPath(query, "datasource", "name")}
}

func toClassicVariable(kind, spec any) object {
	v := pickNonZero(spec, "name", "label", "current", "definition", "allValue", "regex", "multi", "includeAll", "skipUrlSync")
	if jsonPath(spec, "hide") == "hideVariable" {
		v["hide"] = 2.0
	}
	switch kind {
	case "DatasourceVariable":
		v["type"], v["query"] = "datasource", jsonPath(spec, "pluginId")
	case "CustomVariable":
		v["type"], v["query"], v["options"] = "custom", jsonPath(spec, "query"), jsonPath(spec, "options")
	case "IntervalVariable":
		maps.Copy(v, pickNonZero(spec, "query", "auto", "auto_min", "auto_count"))
		v["type"], v["refresh"] = "interval", map[any]any{"onTimeRangeChanged": 2.0}[jsonPath(spec, "refresh")]
	default:
		v["type"], v["query"], v["datasource"] = "query", jsonPath(spec, "query", "spec", "query"), datasourceOf(jsonPath(spec, "query"))
		v["refresh"] = map[any]any{"onDashboardLoad": 1.0, "onTimeRangeChanged": 2.0}[jsonPath(spec, "refresh")]
		v["sort"] = map[any]any{"alphabeticalAsc": 1.0, "alphabeticalCaseInsensitiveAsc": 5.0}[jsonPath(spec, "sort")]
	}
	return v
}

func toClassicPanel(spec any) object {
	p, data := pickNonZero(spec, "id", "title", "description"), jsonPath(spec, "data", "spec")
	maps.Copy(p, pickNonZero(jsonPath(data, "queryOptions"), "interval", "maxDataPoints", "timeFrom", "hideTimeOverride"))
	p["type"], p["options"], p["fieldConfig"] = jsonPath(spec, "vizConfig", "group"), jsonPath(spec, "vizConfig", "spec", "options"), jsonPath(spec, "vizConfig", "spec", "fieldConfig")
	targets, changes := []any{}, []any{}
	for _, q := range jsonList(jsonPath(data, "queries")) {
		query := jsonPath(q, "spec", "query")
		target := maps.Clone(jsonPath(query, "spec").(object))
		target["refId"], p["datasource"] = jsonPath(q, "spec", "refId"), datasourceOf(query)
		if jsonPath(query, "group") == "datasource" {
			target["datasource"] = datasourceOf(query)
		}
		targets = append(targets, target)
	}
	for _, c := range jsonList(jsonPath(data, "transformations")) {
		changes = append(changes, object{"id": jsonPath(c, "group"), "options": jsonPath(c, "spec", "options")})
	}
	if p["targets"] = targets; len(changes) > 0 {
		p["transformations"] = changes
	}
	return p
}
