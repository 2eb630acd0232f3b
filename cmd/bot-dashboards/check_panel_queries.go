package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"text/tabwriter"
	"time"

	"github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"

	"github.com/bot-exporter/bot-exporter/dashboards"
)

const (
	maxConcurrentQueries = 6           // a browser's limit on concurrent requests to one server
	maxSteps             = 1000        // steps per range query of a backtest
	scrapeInterval       = time.Minute // matches timeInterval in the generated Grafana data source
)

// noDataAdvice is the remedy if queries succeed but return no exporter data.
const noDataAdvice = "check that Prometheus scrapes the exporter, and that --selector (if set) matches its labels"

// checker sends Prometheus the same queries that Grafana would send for a given time range.
type checker struct {
	api v1.API
	// now is the end of the queried time range, and span is its length.
	now  time.Time
	span time.Duration
}

// check prints how long each dashboard takes to load and which of its panels have no data. It
// returns an error if a query fails or if no panel has any data.
func (c *checker) check(ctx context.Context, all []dashboards.Dashboard, out io.Writer) error {
	if _, err := c.firstQuery(ctx, "vector(1)"); err != nil {
		return err
	}
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "DASHBOARD\tPANELS\tSECONDS\tPANELS WITHOUT DATA")
	var errs []error
	found := false
	for _, d := range all {
		begin := time.Now()
		panels, empty, err := c.dashboard(ctx, d)
		errs = append(errs, err)
		found = found || len(empty) < panels
		fmt.Fprintf(table, "%s\t%d\t%.1f\t%s\n", d.Title, panels, time.Since(begin).Seconds(), strings.Join(empty, ", "))
	}
	if !found {
		errs = append(errs, errors.New("no panel has data in the time range; "+noDataAdvice))
	}
	return errors.Join(append(errs, table.Flush())...)
}

// firstQuery runs the first instant query of a command. If that query fails, the server's address
// or credentials are probably wrong, so the returned error names the flags that set them.
func (c *checker) firstQuery(ctx context.Context, query string) (model.Vector, error) {
	value, _, _, err := c.api.Query(ctx, query, c.now)
	if err != nil {
		return nil, fmt.Errorf("failed to query Prometheus: %w; check that --prometheus.url is the URL that you open in a browser, "+
			"and put any credentials in --prometheus.config.file", err)
	}
	found, _ := value.(model.Vector)
	return found, nil
}

// dashboard runs a dashboard's queries. It returns the number of panels that have queries, and the
// titles of the panels without data.
func (c *checker) dashboard(ctx context.Context, d dashboards.Dashboard) (panels int, empty []string, err error) {
	var (
		mu    sync.Mutex
		wg    sync.WaitGroup
		errs  []error
		slots = make(chan struct{}, maxConcurrentQueries)
	)
	for i := range d.Panels {
		p := &d.Panels[i]
		if len(p.Queries()) == 0 {
			continue
		}
		panels++
		title, _, _ := strings.Cut(*p.Title, " (") // the rest of the title contains Grafana variables
		slots <- struct{}{}
		wg.Go(func() {
			defer func() { <-slots }()
			found, err := c.panel(ctx, p)
			mu.Lock()
			defer mu.Unlock()
			switch {
			case err != nil:
				errs = append(errs, fmt.Errorf("failed to query panel %q of dashboard %q: %w", title, d.Title, err))
			case !found:
				empty = append(empty, title)
			}
		})
	}
	wg.Wait()
	slices.Sort(empty)
	return panels, empty, errors.Join(errs...)
}

// panel runs a panel's queries sequentially and reports whether any of them returned data.
func (c *checker) panel(ctx context.Context, p *dashboards.Panel) (found bool, err error) {
	view, err := p.View(c.span, c.now)
	if err != nil {
		return false, err
	}
	first, last := view.Points()
	for _, q := range p.Queries() {
		var value model.Value
		if *q.Instant {
			value, _, _, err = c.api.Query(ctx, view.Fill(q.Expr), c.now)
		} else {
			value, _, _, err = c.api.QueryRange(ctx, view.Fill(q.Expr), v1.Range{Start: first, End: last, Step: view.Step})
		}
		if err != nil {
			return false, err
		}
		switch v := value.(type) {
		case model.Vector:
			found = found || len(v) > 0
		case model.Matrix:
			found = found || len(v) > 0
		}
	}
	return found, nil
}
