package estates

import (
	"fmt"
	"os"
	"strings"
	"sync"

	"github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/fixtures/support/alerts"
)

var alertRules = sync.OnceValues(func() (alerts.Rules, error) {
	text, err := os.ReadFile("../../../docs/monitoring/chart/files/alerts.yml")
	if err != nil {
		return nil, err
	}
	return alerts.Parse(text)
})

// criticalAlerts returns those that would fire if the screen's report lasted. The rules wait for minutes, so this is an upper bound.
func (s screen) criticalAlerts() ([]string, error) {
	rules, err := alertRules()
	if err != nil || s.report == nil {
		return nil, err
	}
	var metrics strings.Builder
	if err := render.WriteMetrics(&metrics, s.report, nil); err != nil {
		return nil, err
	}
	return rules.CriticalOn(metrics.String()), nil
}

// describeAlerts lists the estates without a cause in which a look meets the condition of a critical alert.
func describeAlerts(results []result) string {
	var alerted []string
	healthy := 0
	for _, r := range results {
		count(&healthy, len(r.scenario.Plantings) == 0)
		for _, l := range r.looks {
			if len(l.alerts) > 0 {
				alerted = append(alerted, fmt.Sprintf("%d (%s, %s)", r.scenario.Seed, l.moment.in(r.scenario), strings.Join(l.alerts, " ")))
				break
			}
		}
	}
	return fmt.Sprintf("Of %d estates without a cause, %d meet the condition of a critical alert: %v\n", healthy, len(alerted), alerted)
}
