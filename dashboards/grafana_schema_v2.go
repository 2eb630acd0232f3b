package dashboards

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	v2 "github.com/grafana/grafana-foundation-sdk/go/dashboardv2beta1"
	"github.com/grafana/grafana-foundation-sdk/go/datasource"
	"github.com/grafana/grafana-foundation-sdk/go/prometheus"
	"github.com/grafana/grafana-foundation-sdk/go/resource"
)

// manifest converts a classic dashboard to a resource in Grafana's v2beta1 schema, for tools that
// manage dashboards as Kubernetes-style resources. Converting ensures that both versions of a
// dashboard have the same content.
func manifest(d *classic) (resource.Manifest, error) {
	spec := v2.NewDashboard()
	spec.Title, spec.Description, spec.Tags, spec.Editable, spec.CursorSync = *d.Title, d.Description, d.Tags, new(false),
		v2.DashboardCursorSyncCrosshair
	spec.TimeSettings = *v2.NewTimeSettingsSpec()
	t := &spec.TimeSettings
	t.From, t.To, t.AutoRefresh, t.WeekStart = d.Time.From, d.Time.To, *d.Refresh, new(v2.TimeSettingsSpecWeekStartMonday)
	t.AutoRefreshIntervals = []string{"30s", "1m", "5m", "15m", "1h"}
	errs := []error{convertJSON(d.Links, &spec.Links)}
	for i := range d.Annotations.List {
		spec.Annotations = append(spec.Annotations, annotationV2(&d.Annotations.List[i]))
	}
	for i := range d.Templating.List {
		v, err := variableV2(&d.Templating.List[i])
		spec.Variables, errs = append(spec.Variables, v), append(errs, err)
	}
	layout, top := v2.NewRowsLayoutKind(), uint32(0)
	add := func(p *dashboard.Panel) {
		name := fmt.Sprintf("panel-%d", *p.Id)
		panel, err := panelV2(p)
		spec.Elements[name], errs = v2.Element{PanelKind: panel}, append(errs, err)
		item := v2.NewGridLayoutItemKind()
		item.Spec.X, item.Spec.Y, item.Spec.Width, item.Spec.Height = int64(p.GridPos.X), int64(p.GridPos.Y-top), int64(p.GridPos.W),
			int64(p.GridPos.H)
		item.Spec.Element.Name = name
		grid := layout.Spec.Rows[len(layout.Spec.Rows)-1].Spec.Layout.GridLayoutKind
		grid.Spec.Items = append(grid.Spec.Items, *item)
	}
	for _, p := range d.Panels { // this list mixes rows and panels, and always starts with a row
		if p.Panel != nil {
			add(p.Panel)
			continue
		}
		row := v2.NewRowsLayoutRowKind()
		row.Spec.Title, row.Spec.Collapse, row.Spec.HideHeader, row.Spec.Layout.GridLayoutKind = p.RowPanel.Title, &p.RowPanel.Collapsed,
			new(false), v2.NewGridLayoutKind()
		layout.Spec.Rows, top = append(layout.Spec.Rows, *row), p.RowPanel.GridPos.Y+1
		for i := range p.RowPanel.Panels {
			add(&p.RowPanel.Panels[i])
		}
	}
	spec.Layout.RowsLayoutKind = layout
	return resource.Manifest{
		ApiVersion: resource.DashboardV2Beta1, Kind: resource.DashboardKind, Metadata: resource.Metadata{Name: *d.Uid}, Spec: spec,
	}, errors.Join(errs...)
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
	k.Spec.Id, k.Spec.Title, k.Spec.Description = float64(*p.Id), *p.Title, p.Description
	k.Spec.VizConfig.Group, k.Spec.VizConfig.Spec.Options = p.Type, p.Options
	data := &k.Spec.Data.Spec
	for _, t := range p.Targets {
		q := v2.NewPanelQueryKind()
		switch t := t.(type) {
		case prometheus.Dataquery:
			q.Spec.RefId, t.RefId = *t.RefId, nil
			q.Spec.Query = queryV2(t)
		case datasource.Dataquery:
			q.Spec.RefId, t.RefId, t.Datasource = *t.RefId, nil, nil
			q.Spec.Query = queryV2(t)
			q.Spec.Query.Group, q.Spec.Query.Datasource.Name = *p.Datasource.Type, p.Datasource.Uid
		}
		data.Queries = append(data.Queries, *q)
	}
	for _, t := range p.Transformations {
		data.Transformations = append(data.Transformations,
			v2.TransformationKind{Kind: t.Id, Spec: v2.DataTransformerConfig{Id: t.Id, Options: t.Options}})
	}
	if data.QueryOptions.Interval = p.Interval; p.MaxDataPoints != nil {
		data.QueryOptions.MaxDataPoints = new(int64(*p.MaxDataPoints))
	}
	return k, convertJSON(p.FieldConfig, &k.Spec.VizConfig.Spec.FieldConfig)
}

func queryV2(spec any) v2.DataQueryKind {
	q := v2.NewDataQueryKind()
	q.Group, q.Datasource, q.Spec = *promDatasource.Type, &v2.Dashboardv2beta1DataQueryKindDatasource{Name: promDatasource.Uid}, spec
	return *q
}

// annotationV2 converts an annotation. Everything except the query goes into the legacy options,
// because Grafana's Prometheus data source reads it from there.
func annotationV2(a *dashboard.AnnotationQuery) v2.AnnotationQueryKind {
	k := v2.NewAnnotationQueryKind()
	k.Spec.Name, k.Spec.Enable, k.Spec.IconColor = a.Name, a.Enable, a.IconColor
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
		k.Spec.Name, k.Spec.Label, k.Spec.PluginId = v.Name, v.Label, *v.Query.String
		return v2.VariableKind{DatasourceVariableKind: k}, convertJSON(v.Current, &k.Spec.Current)
	case dashboard.VariableTypeCustom:
		k := v2.NewCustomVariableKind()
		k.Spec.Name, k.Spec.Label, k.Spec.Query, k.Spec.Hide = v.Name, v.Label, *v.Query.String, hide
		return v2.VariableKind{CustomVariableKind: k},
			errors.Join(convertJSON(v.Options, &k.Spec.Options), convertJSON(v.Current, &k.Spec.Current))
	}
	k := v2.NewQueryVariableKind()
	k.Spec.Name, k.Spec.Label, k.Spec.Definition, k.Spec.AllValue, k.Spec.Hide = v.Name, v.Label, v.Definition, v.AllValue, hide
	k.Spec.Multi, k.Spec.IncludeAll = v.Multi != nil, v.IncludeAll != nil
	k.Spec.Query = queryV2(object{"query": v.Query, "refId": v.Name})
	k.Spec.Refresh, k.Spec.Sort = v2.VariableRefreshOnTimeRangeChanged, v2.VariableSortAlphabeticalCaseInsensitiveAsc
	return v2.VariableKind{QueryVariableKind: k}, convertJSON(v.Current, &k.Spec.Current)
}
