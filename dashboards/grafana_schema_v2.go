package dashboards

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	v2 "github.com/grafana/grafana-foundation-sdk/go/dashboardv2"
	"github.com/grafana/grafana-foundation-sdk/go/datasource"
	"github.com/grafana/grafana-foundation-sdk/go/prometheus"
	"github.com/grafana/grafana-foundation-sdk/go/resource"
)

// manifest converts a classic dashboard to a resource in Grafana's v2 schema, for tools that
// manage dashboards as Kubernetes-style resources. Converting ensures that both versions of a
// dashboard have the same content.
func manifest(d *classic) (resource.Manifest, error) {
	spec := v2.NewDashboard()
	spec.Title = *d.Title
	spec.Description = d.Description
	spec.Tags = d.Tags
	spec.Editable = new(false)
	spec.CursorSync = v2.DashboardCursorSyncCrosshair
	spec.TimeSettings = *v2.NewTimeSettingsSpec()
	t := &spec.TimeSettings
	t.From = d.Time.From
	t.To = d.Time.To
	t.AutoRefresh = *d.Refresh
	t.WeekStart = new(v2.TimeSettingsSpecWeekStartMonday)
	t.AutoRefreshIntervals = []string{"30s", "1m", "5m", "15m", "1h"}
	errs := []error{convertJSON(d.Links, &spec.Links), convertJSON(d.Timepicker.QuickRanges, &t.QuickRanges)}
	for i := range d.Annotations.List {
		spec.Annotations = append(spec.Annotations, annotationV2(&d.Annotations.List[i]))
	}
	for i := range d.Templating.List {
		v, err := variableV2(&d.Templating.List[i])
		spec.Variables = append(spec.Variables, v)
		errs = append(errs, err)
	}
	layout := v2.NewRowsLayoutKind()
	top := uint32(0)
	add := func(p *dashboard.Panel) {
		name := fmt.Sprintf("panel-%d", *p.Id)
		panel, err := panelV2(p)
		spec.Elements[name] = v2.Element{PanelKind: panel}
		errs = append(errs, err)
		item := v2.NewGridLayoutItemKind()
		item.Spec.X = int64(p.GridPos.X)
		item.Spec.Y = int64(p.GridPos.Y - top)
		item.Spec.Width = int64(p.GridPos.W)
		item.Spec.Height = int64(p.GridPos.H)
		item.Spec.Element.Name = name
		grid := layout.Spec.Rows[len(layout.Spec.Rows)-1].Spec.Layout.GridLayoutKind
		grid.Spec.Items = append(grid.Spec.Items, *item)
	}
	if d.Panels[0].RowPanel == nil {
		layout.Spec.Rows = append(layout.Spec.Rows, rowV2("", false))
	}
	for _, p := range d.Panels { // this list mixes rows and panels
		if p.Panel != nil {
			add(p.Panel)
			continue
		}
		layout.Spec.Rows = append(layout.Spec.Rows, rowV2(*p.RowPanel.Title, p.RowPanel.Collapsed))
		top = p.RowPanel.GridPos.Y + 1
		for i := range p.RowPanel.Panels {
			add(&p.RowPanel.Panels[i])
		}
	}
	spec.Layout.RowsLayoutKind = layout
	return resource.Manifest{
		ApiVersion: v2.DashboardAPIVersion, Kind: resource.DashboardKind, Metadata: resource.Metadata{Name: *d.Uid}, Spec: spec,
	}, errors.Join(errs...)
}

// rowV2 returns an empty row. Without a title, it has no header.
func rowV2(title string, collapsed bool) v2.RowsLayoutRowKind {
	row := v2.NewRowsLayoutRowKind()
	row.Spec.Title = &title
	row.Spec.Collapse = &collapsed
	row.Spec.HideHeader = new(title == "")
	row.Spec.Layout.GridLayoutKind = v2.NewGridLayoutKind()
	return *row
}

// convertJSON copies a value to another type that has the same JSON structure.
func convertJSON(from, to any) error {
	b, err := json.Marshal(from)
	if err != nil {
		return err
	}
	return json.Unmarshal(b, to)
}

func panelV2(p *dashboard.Panel) (*v2.PanelKind, error) {
	k := v2.NewPanelKind()
	k.Spec.Id = float64(*p.Id)
	k.Spec.Title = *p.Title
	k.Spec.Description = p.Description
	k.Spec.VizConfig.Group = p.Type
	k.Spec.VizConfig.Spec.Options = p.Options
	data := &k.Spec.Data.Spec
	for _, t := range p.Targets {
		q := v2.NewPanelQueryKind()
		switch t := t.(type) {
		case prometheus.Dataquery:
			q.Spec.RefId = *t.RefId
			t.RefId = nil
			q.Spec.Query = queryV2(t)
		case datasource.Dataquery:
			q.Spec.RefId = *t.RefId
			t.RefId = nil
			t.Datasource = nil
			q.Spec.Query = queryV2(t)
			q.Spec.Query.Group = *p.Datasource.Type
			q.Spec.Query.Datasource.Name = p.Datasource.Uid
		}
		data.Queries = append(data.Queries, *q)
	}
	for _, t := range p.Transformations {
		transformation := v2.NewTransformationKind()
		transformation.Group = t.Id
		transformation.Spec.Options = t.Options
		data.Transformations = append(data.Transformations, *transformation)
	}
	data.QueryOptions.Interval = p.Interval
	data.QueryOptions.TimeFrom = p.TimeFrom
	data.QueryOptions.HideTimeOverride = p.HideTimeOverride
	if p.MaxDataPoints != nil {
		data.QueryOptions.MaxDataPoints = new(int64(*p.MaxDataPoints))
	}
	return k, convertJSON(p.FieldConfig, &k.Spec.VizConfig.Spec.FieldConfig)
}

func queryV2(spec any) v2.DataQueryKind {
	q := v2.NewDataQueryKind()
	q.Group = *promDatasource.Type
	q.Datasource = &v2.Dashboardv2DataQueryKindDatasource{Name: promDatasource.Uid}
	q.Spec = spec
	return *q
}

// annotationV2 converts an annotation. Everything except the query goes into the legacy options,
// because Grafana's Prometheus data source reads it from there.
func annotationV2(a *dashboard.AnnotationQuery) v2.AnnotationQueryKind {
	k := v2.NewAnnotationQueryKind()
	k.Spec.Name = a.Name
	k.Spec.Enable = a.Enable
	k.Spec.Hide = a.Hide != nil && *a.Hide
	k.Spec.IconColor = a.IconColor
	k.Spec.Query = queryV2(prometheus.Dataquery{RefId: &a.Name, Expr: *a.Expr})
	k.Spec.LegacyOptions = object{
		"expr": a.Expr, "step": a.Step, "titleFormat": a.TitleFormat, "textFormat": a.TextFormat, "tagKeys": a.TagKeys,
		"useValueForTime": a.UseValueForTime,
	}
	return *k
}

func variableV2(v *dashboard.VariableModel) (v2.VariableKind, error) {
	hide := v2.VariableHideDontHide
	if v.Hide != nil {
		hide = v2.VariableHideHideVariable
	}
	switch v.Type {
	case dashboard.VariableTypeDatasource:
		k := v2.NewDatasourceVariableKind()
		k.Spec.Name = v.Name
		k.Spec.Label = v.Label
		k.Spec.PluginId = *v.Query.String
		return v2.VariableKind{DatasourceVariableKind: k}, convertJSON(v.Current, &k.Spec.Current)
	case dashboard.VariableTypeInterval:
		k := v2.NewIntervalVariableKind()
		k.Spec.Name = v.Name
		k.Spec.Label = v.Label
		k.Spec.Query = *v.Query.String
		k.Spec.Hide = hide
		k.Spec.Auto = *v.Auto
		k.Spec.AutoMin = *v.AutoMin
		k.Spec.AutoCount = int64(*v.AutoCount)
		return v2.VariableKind{IntervalVariableKind: k}, convertJSON(v.Current, &k.Spec.Current)
	case dashboard.VariableTypeCustom:
		k := v2.NewCustomVariableKind()
		k.Spec.Name = v.Name
		k.Spec.Label = v.Label
		k.Spec.Query = *v.Query.String
		k.Spec.Hide = hide
		return v2.VariableKind{CustomVariableKind: k},
			errors.Join(convertJSON(v.Options, &k.Spec.Options), convertJSON(v.Current, &k.Spec.Current))
	}
	k := v2.NewQueryVariableKind()
	k.Spec.Name = v.Name
	k.Spec.Label = v.Label
	k.Spec.AllValue = v.AllValue
	k.Spec.Hide = hide
	if v.Regex != nil {
		k.Spec.Regex = *v.Regex
	}
	k.Spec.SkipUrlSync = v.SkipUrlSync != nil
	k.Spec.Multi = v.Multi != nil
	k.Spec.IncludeAll = v.IncludeAll != nil
	k.Spec.Query = queryV2(object{"query": v.Query, "refId": v.Name})
	k.Spec.Refresh = v2.VariableRefreshOnTimeRangeChanged
	k.Spec.Sort = v2.VariableSortAlphabeticalCaseInsensitiveAsc
	return v2.VariableKind{QueryVariableKind: k}, convertJSON(v.Current, &k.Spec.Current)
}
