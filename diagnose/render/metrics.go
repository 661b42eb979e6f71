package render

import (
	"bufio"
	"cmp"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/prometheus"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Only the worst topics and groups, counted over all flows, get Prometheus series of their own. That keeps the number
// of series below 3,000.
const (
	maxTopicsWithSeries = 1000
	maxGroupsWithSeries = 100
)

// outcomeLabelValues maps each failover outcome to its value for the Prometheus label "outcome", from best to worst.
var outcomeLabelValues = []struct {
	outcome finding.FailoverOutcome
	label   string
}{
	{finding.OutcomeResumes, "resumes"}, {finding.OutcomePending, "pending"}, {finding.OutcomeDuplicates, "duplicates"},
	{finding.OutcomeNoOffset, "no_offset"}, {finding.OutcomeSkipsRecords, "skips"}, {finding.OutcomeRecordsMissing, "records_missing"},
	{finding.OutcomeWrongTopic, "wrong_topic"}, {finding.OutcomeNoStandby, "no_standby"},
	{finding.OutcomeExcluded, "excluded"}, {finding.OutcomeUnknown, "unknown"},
}

// WriteMetrics writes a report in Prometheus' text format. lastSuccess holds, by flow, when both clusters were last
// read; if it is nil, the time of the report is used for the flows that could be read. A value that is unknown gets no
// series.
func WriteMetrics(to io.Writer, r *finding.Report, lastSuccess map[string]time.Time) error {
	w := bufio.NewWriter(to)
	var readable []string
	up := prometheus.Gauge(w, "up", "1 if the last diagnosis could read both clusters.")
	for _, f := range r.Flows {
		if up.Add(prometheus.Bool(f.IsReadable), f.Name); f.IsReadable {
			readable = append(readable, f.Name)
		}
	}
	if len(r.Flows) == 0 {
		up.Add(0, "")
	}
	if lastSuccess == nil {
		lastSuccess = map[string]time.Time{}
		for _, flow := range readable {
			lastSuccess[flow], _ = time.Parse(time.RFC3339, r.Collected.To)
		}
	}
	success := prometheus.Gauge(w, "last_success_timestamp_seconds", "When a diagnosis last read both clusters.")
	for _, flow := range slices.Sorted(maps.Keys(lastSuccess)) {
		success.Add(float64(lastSuccess[flow].Unix()), flow)
	}
	writeVerdictMetrics(w, r)
	writeDoubtMetrics(w, r, readable)
	writeOutageMetrics(w, r)
	writeFindingMetrics(w, r)
	writeLagMetrics(w, r, readable)
	writeGroupMetrics(w, r, readable)
	return w.Flush()
}

func writeVerdictMetrics(w io.Writer, r *finding.Report) {
	verdicts := prometheus.Gauge(w, "verdict", "1 for the flow's verdict, and 0 for the other three.")
	for _, f := range r.Flows {
		for _, v := range []finding.Verdict{finding.VerdictHealthy, finding.VerdictDegraded, finding.VerdictUnknown, finding.VerdictBroken} {
			verdicts.Add(prometheus.Bool(f.Verdict == v), f.Name, "purpose", f.Purpose.Kind, "verdict", string(v))
		}
	}
}

func writeDoubtMetrics(w io.Writer, r *finding.Report, readable []string) {
	unknown := prometheus.Gauge(w, "unknown", "1 if a required fact of the flow is unknown, or one of its jobs may have stopped.")
	for _, flow := range readable {
		unknown.Add(prometheus.Bool(r.IsInDoubt(flow)), flow)
	}
}

func writeOutageMetrics(w io.Writer, r *finding.Report) {
	down := prometheus.Gauge(w, "cluster_partly_down", "1 if a cluster answers, but has lost more brokers than it can make up for.")
	for _, f := range r.Flows {
		for _, alias := range slices.Sorted(maps.Keys(f.IsPartlyDown)) {
			down.Add(prometheus.Bool(f.IsPartlyDown[alias]), f.Name, "alias", alias)
		}
	}
}

func writeFindingMetrics(w io.Writer, r *finding.Report) {
	counts := map[[3]string]int{}
	for _, f := range r.Findings {
		counts[[3]string{f.Flow, f.CodeText, f.Severity.String()}]++
	}
	findings := prometheus.Gauge(w, "findings", "Findings by code and severity. The flow is empty for one about a cluster.")
	for _, key := range slices.SortedFunc(maps.Keys(counts), func(a, b [3]string) int { return slices.Compare(a[:], b[:]) }) {
		findings.Add(float64(counts[key]), key[0], "code", key[1], "severity", key[2])
	}
}

func writeLagMetrics(w io.Writer, r *finding.Report, readable []string) {
	isUnreadable := func(t finding.TopicLag) bool { return !slices.Contains(readable, t.Flow) }
	topics := slices.DeleteFunc(r.LagByTopic(), isUnreadable)
	topics = topics[:min(len(topics), maxTopicsWithSeries)]
	records := prometheus.Gauge(w, "replication_lag_records", "Records of a source topic that are not yet on the target.")
	for _, t := range topics {
		if n, st := t.Records.Get(); st == snapshot.Known {
			records.Add(float64(n), t.Flow, "topic", t.Topic)
		}
	}
	seconds := prometheus.Gauge(w, "replication_lag_seconds", "How long the oldest unreplicated record of a source topic has waited.")
	for _, t := range topics {
		if ms, st := t.AgeMs.Get(); st == snapshot.Known {
			seconds.Add(float64(ms)/1000, t.Flow, "topic", t.Topic)
		}
	}
	partitions := prometheus.Gauge(w, "partitions", "Replicated partitions: ok, with a growing lag, stalled, or with unknown lag.")
	for _, f := range slices.DeleteFunc(r.LagByFlow(), isUnreadable) {
		partitions.Add(float64(f.Partitions-f.GrowingPartitions-f.StalledPartitions-f.UnknownPartitions), f.Flow, "state", "ok")
		partitions.Add(float64(f.GrowingPartitions), f.Flow, "state", "growing")
		partitions.Add(float64(f.StalledPartitions), f.Flow, "state", "stalled")
		partitions.Add(float64(f.UnknownPartitions), f.Flow, "state", "unknown")
	}
}

func writeGroupMetrics(w io.Writer, r *finding.Report, readable []string) {
	counts := prometheus.Gauge(w, "groups", "Consumer groups by what a failover would mean for them.")
	for _, flow := range readable {
		byOutcome, moved, drilled := map[finding.FailoverOutcome]int{}, 0, 0
		for _, g := range r.Groups {
			switch {
			case g.Flow != flow:
			case g.Moved && (g.Outcome == finding.OutcomeResumes || g.Outcome == finding.OutcomePending):
				moved++
			case skipsOnlyByDrill(r, g):
				drilled++
			default:
				byOutcome[g.Outcome]++
			}
		}
		counts.Add(float64(moved), flow, "outcome", "moved")
		counts.Add(float64(drilled), flow, "outcome", "drill")
		for _, o := range outcomeLabelValues {
			counts.Add(float64(byOutcome[o.outcome]), flow, "outcome", o.label)
		}
	}
	writeWorstGroups(prometheus.Gauge(w, "failover_duplicate_records", "Records that a group would consume again after a failover."),
		r.Groups, func(g finding.GroupOutcome) *finding.CountRange { return g.Duplicates })
	writeWorstGroups(prometheus.Gauge(w, "failover_skipped_records", "Replicated records that a group would skip after a failover."),
		r.Groups, func(g finding.GroupOutcome) *finding.CountRange { return g.Skipped })
	writeWorstGroups(prometheus.Gauge(w, "failover_missing_records", "Unconsumed records that the target lacks or has deleted."),
		r.Groups, func(g finding.GroupOutcome) *finding.CountRange { return g.Missing })
}

// skipsOnlyByDrill reports whether a group's skip is what a declared drill is expected to cause, and that drill is not overdue.
func skipsOnlyByDrill(r *finding.Report, g finding.GroupOutcome) bool {
	isTimelyDrill := func(f finding.Finding) bool {
		return f.Code == codes.DrillUnderWay && f.Severity < finding.Error && f.Flow == g.Flow && f.Code == g.Code
	}
	return g.Outcome == finding.OutcomeSkipsRecords && slices.ContainsFunc(r.Findings, isTimelyDrill)
}

// writeWorstGroups writes the lower and upper bound of a record count, such as duplicates, for the groups whose count
// is highest. An unknown upper bound gets no series.
func writeWorstGroups(family *prometheus.Family, groups []finding.GroupOutcome, count func(finding.GroupOutcome) *finding.CountRange) {
	upper := func(c *finding.CountRange) int64 { return *cmp.Or(c.Max, &c.Min) }
	groups = slices.DeleteFunc(slices.Clone(groups), func(g finding.GroupOutcome) bool { return count(g) == nil })
	slices.SortStableFunc(groups, func(a, b finding.GroupOutcome) int {
		return cmp.Or(cmp.Compare(count(b).Min, count(a).Min), cmp.Compare(upper(count(b)), upper(count(a))))
	})
	written := map[[2]string]bool{} // invalid UTF-8 can make two names one label value, and a duplicate series fails the whole scrape
	for _, g := range groups[:min(len(groups), maxGroupsWithSeries)] {
		key := [2]string{g.Flow, strings.ToValidUTF8(g.Group, "\uFFFD")}
		if written[key] {
			continue
		}
		written[key] = true
		family.Add(float64(count(g).Min), g.Flow, "group", g.Group, "bound", "min")
		if most := count(g).Max; most != nil {
			family.Add(float64(*most), g.Flow, "group", g.Group, "bound", "max")
		}
	}
}
