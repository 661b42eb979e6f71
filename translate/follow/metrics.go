package follow

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/prometheus"
)

// maxGroupSeries limits how many unhealthy groups get their own metric series; the worst come first.
const maxGroupSeries = 100

// Monitor keeps the statistics of the rounds, for metrics and a health check. It is safe for concurrent use.
type Monitor struct {
	Flow     string
	Interval time.Duration
	Now      func() time.Time

	mu    sync.Mutex
	stats roundStats
}

type roundStats struct {
	last                    Report
	lastSuccess             time.Time // start of the last successful round
	rounds, failed, written int
}

func (m *Monitor) Observe(r *Report) {
	m.mu.Lock()
	defer m.mu.Unlock()
	t := &m.stats
	t.last, t.last.Changes, t.last.grades = *r, nil, nil
	t.rounds++
	if r.Err == nil {
		t.lastSuccess = r.StartedAt
	} else {
		t.failed++
	}
	if !r.DryRun {
		t.written += r.changedPartitionCount()
	}
}

func (m *Monitor) current() roundStats {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.stats
}

// Health reports whether rounds keep completing. It ignores individual groups.
func (m *Monitor) Health() (text string, isHealthy bool) {
	t := m.current()
	if trouble := m.healthProblem(t); trouble != "" {
		return "not following: " + trouble, false
	}
	return fmt.Sprintf("following: %d of %d groups are healthy", t.last.HealthyCount(), len(t.last.Groups)), true
}

func (m *Monitor) healthProblem(t roundStats) string {
	const slowRound = 10 * time.Second
	switch age := m.Now().Sub(t.lastSuccess); {
	case t.last.Err != nil:
		return "the last round failed; see the log"
	case t.lastSuccess.IsZero():
		return "the first round has not finished"
	case age > 2*m.Interval+slowRound:
		return fmt.Sprintf("the last successful round started %s ago", age.Round(time.Second))
	case t.last.CountGroupsInState(StateReadOrCommitFailed) > 0 && t.last.CountGroupsInState(StateReadOrCommitFailed)+len(t.last.groupIDsWhere(State.isKeptWhileUnreadable)) == len(t.last.Groups):
		return "no group can be read and written; see the log"
	}
	return ""
}

// WriteMetrics writes the metrics in Prometheus' text format.
func (m *Monitor) WriteMetrics(w io.Writer) {
	t, now := m.current(), m.Now()
	prometheus.Gauge(w, "follow_up", "1 while rounds keep completing successfully.").Add(prometheus.Bool(m.healthProblem(t) == ""), m.Flow)
	prometheus.Counter(w, "follow_rounds_total", "Rounds.").Add(float64(t.rounds), m.Flow)
	prometheus.Counter(w, "follow_failed_rounds_total", "Rounds that failed, wholly or in part.").Add(float64(t.failed), m.Flow)
	prometheus.Counter(w, "follow_offsets_written_total", "Offsets committed on the target.").Add(float64(t.written), m.Flow)
	if t.rounds == 0 {
		return
	}
	prometheus.Gauge(w, "follow_round_seconds", "How long the last round took.").Add(seconds(t.last.Duration), m.Flow)
	if !t.lastSuccess.IsZero() {
		t.last.Reading.WriteMetrics(w, m.Flow)
	}
	groups := prometheus.Gauge(w, "follow_groups", "Groups by their state on the target.")
	for _, s := range states {
		groups.Add(float64(t.last.CountGroupsInState(s)), m.Flow, "state", string(s))
	}
	standby := slices.DeleteFunc(slices.Clone(t.last.Groups), func(g GroupReport) bool { return g.State == StateInUseOnTarget || g.State == StateFailedOver })
	if len(standby) > 0 {
		oldest := slices.MinFunc(standby, func(a, b GroupReport) int { return a.LastInSync.Compare(b.LastInSync) })
		prometheus.Gauge(w, "follow_oldest_position_age_seconds", "Age of the oldest synced offset among groups that are not in use on the target.").
			Add(seconds(now.Sub(oldest.LastInSync)), m.Flow)
	}
	unwell := slices.DeleteFunc(slices.Clone(t.last.Groups), func(g GroupReport) bool { return g.State.IsHealthy() || g.State == StateUnknown })
	slices.SortStableFunc(unwell, func(a, b GroupReport) int { return cmp.Compare(b.State.rank(), a.State.rank()) })
	unwell = unwell[:min(len(unwell), maxGroupSeries)]
	age := prometheus.Gauge(w, "follow_group_age_seconds", "Time since an unhealthy group's target offsets were last in sync with the source.")
	age.Declare()
	for _, g := range unwell {
		age.Add(seconds(now.Sub(g.LastInSync)), m.Flow, "group", g.ID, "state", string(g.State))
	}
	distance := prometheus.Gauge(w, "follow_group_distance_offsets",
		"Distance between an unhealthy group's target offsets and its translated offsets; absent if unknown.")
	distance.Declare()
	for _, g := range unwell {
		if g.OffsetDistance != unknownDistance {
			distance.Add(float64(g.OffsetDistance), m.Flow, "group", g.ID, "state", string(g.State))
		}
	}
}

// WriteMetrics writes the metrics that follow and watch --state-out share.
func (r Reading) WriteMetrics(w io.Writer, flow string) {
	prometheus.Gauge(w, "ledger_unread_bytes", "Estimated size of the records below translated offsets that are still to be compared.").
		Add(float64(r.UnreadBytes), flow)
	prometheus.Counter(w, "ledger_compared_bytes_total", "Estimated size of the records that were compared in the background.").
		Add(float64(r.ComparedBytes), flow)
}

func seconds(d time.Duration) float64 { return float64(d.Milliseconds()) / 1000 }
