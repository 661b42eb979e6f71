package watch

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/secret"
)

// Event is one line of the log that is written while flows are watched, such as a changed verdict or a new finding.
type Event struct {
	Time     time.Time `json:"time"`
	Kind     string    `json:"event"` // verdict, found, cleared, stalled, advancing, failed, reloaded or state
	Flow     string    `json:"flow,omitempty"`
	Cluster  string    `json:"cluster,omitempty"`
	Verdict  string    `json:"verdict,omitempty"`
	Code     string    `json:"code,omitempty"`
	Severity string    `json:"severity,omitempty"`
	Message  string    `json:"message"`

	isPending bool // the verdict is unknown only because work is under way
}

// Log writes what has changed from one diagnosis to the next, as text or as one JSON object per line. A nil *Log writes
// nothing.
type Log struct {
	Writer io.Writer
	JSON   bool
	// IsVerdictOnly leaves out the events about findings and stalls. Failures stay, because silence means "no change".
	IsVerdictOnly bool

	mu       sync.Mutex
	verdict  string // the verdict and failover outcome of the last diagnosis
	failure  string
	findings map[findingKey]Event // the errors and warnings that were logged and have not cleared
	stalled  map[string]bool      // by flow
}

// Write logs one event. It is safe for concurrent use.
func (l *Log) Write(e Event) {
	if l == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	e.Time, e.Message = e.Time.UTC().Truncate(time.Second), secret.MaskLogins(e.Message)
	if l.JSON {
		_ = json.NewEncoder(l.Writer).Encode(e) // a failure to log must not stop the metrics
		return
	}
	head := strings.ToUpper(cmp.Or(e.Verdict, e.Kind))
	if e.isPending {
		head = "PENDING"
	}
	if e.Kind == "found" {
		head = strings.ToUpper(e.Severity)
	}
	words := slices.DeleteFunc([]string{e.Time.Format(time.RFC3339), head, e.Code, e.Flow}, func(s string) bool { return s == "" })
	fmt.Fprintf(l.Writer, "%s: %s\n", strings.Join(words, " "), strings.Join(strings.Fields(e.Message), " "))
}

func (l *Log) writeChanges(s *Status) {
	if l == nil {
		return
	}
	events := l.failureChanges(s)
	if !l.IsVerdictOnly {
		events = slices.Concat(events, l.findingChanges(s.Report), l.stallChanges(s.Report))
	}
	for _, e := range append(events, l.verdictChanges(s.Report)...) {
		e.Time = s.FinishedAt
		l.Write(e)
	}
}

func (l *Log) failureChanges(s *Status) []Event {
	before := l.failure
	l.failure = s.failure()
	if l.failure == "" || l.failure == before {
		return nil
	}
	return []Event{{Kind: "failed", Message: l.failure}}
}

func (l *Log) verdictChanges(r *finding.Report) []Event {
	before := l.verdict
	outcome, a := r.Summary.Outcome, answer.Of(r)
	// A healthy, busy flow alternates between the outcomes "pending" and "resumes", which is not worth logging.
	if outcome == finding.OutcomePending {
		outcome = finding.OutcomeResumes
	}
	if l.verdict = fmt.Sprint(r.Summary.Verdict, outcome, a.IsPending(r)); l.verdict == before || r.Summary.Verdict == "" {
		return nil
	}
	message := r.Summary.Text
	if len(r.Findings) > 0 && r.Findings[0].Slug == slugs.ClusterPartlyDown {
		message = answer.Title(&r.Findings[0]) + ". " + r.Findings[0].Consequence
	} else if a.Lead != nil && a.Lead.Kind == finding.KindQuestion {
		message = a.Headline(a.Lead) + " (" + a.Lead.CodeText + ")"
	} else if len(r.Findings) > 0 && (message == "" || r.Summary.Verdict == finding.VerdictBroken) {
		title := finding.LookupCode(r.Findings[0].Code).Title
		switch {
		case message != "" && r.Summary.ExpectedGroups == 0:
			title += "; "
		case message != "":
			title += ". If you fail over now, "
		}
		message = title + message
	}
	message = cmp.Or(message, "no consumer group to check")
	return []Event{{Kind: "verdict", Verdict: string(r.Summary.Verdict), Message: message, isPending: a.IsPending(r)}}
}

type findingKey struct {
	id, flow, cluster string
	severity          finding.Severity // a warning or an error
}

func (k findingKey) compare(o findingKey) int {
	return cmp.Or(cmp.Compare(k.id, o.id), cmp.Compare(k.flow, o.flow), cmp.Compare(o.severity, k.severity), cmp.Compare(k.cluster, o.cluster))
}

func (k findingKey) withOtherSeverity() findingKey {
	if k.severity == finding.Error {
		k.severity = finding.Warning
	} else {
		k.severity = finding.Error
	}
	return k
}

// findingChanges returns an event for each error or warning that is new or has cleared. A finding counts as cleared
// only if its flow could be read, because it also vanishes from the report while a cluster is down. One whose severity
// has changed has not cleared.
func (l *Log) findingChanges(r *finding.Report) (events []Event) {
	current := map[findingKey]Event{}
	for _, f := range r.Findings {
		key := findingKey{f.ID, f.Flow, f.Subject.Cluster, f.Severity}
		if _, isRepeated := current[key]; isRepeated || f.Severity < finding.Warning {
			continue
		}
		message := f.Cause
		if f.Slug == slugs.ClusterPartlyDown {
			message = answer.Title(&f) + "; " + message
		}
		if len(f.Fixes) > 0 {
			message = strings.TrimSuffix(message, ".") + ". Fix: " + f.Fixes[0].Text
		}
		if advice := render.FailoverAdviceIn(&f); advice != "" {
			message = strings.TrimSuffix(message, ".") + ". " + advice
		}
		current[key] = Event{Kind: "found", Flow: f.Flow, Cluster: f.Subject.Cluster, Code: f.CodeText, Severity: f.Severity.String(),
			Message: message}
		if _, wasLogged := l.findings[key]; !wasLogged {
			events = append(events, current[key])
		}
	}
	for _, key := range slices.SortedFunc(maps.Keys(l.findings), findingKey.compare) {
		e := l.findings[key]
		if _, lasts := current[key]; lasts {
			continue
		}
		mayHide := func(f finding.FlowInfo) bool { return !f.IsReadable && (f.Name == e.Flow || e.Flow == "") }
		if len(r.Flows) == 0 || slices.ContainsFunc(r.Flows, mayHide) {
			current[key] = e
			continue
		}
		if other, lasts := current[key.withOtherSeverity()]; lasts {
			if key.severity == finding.Error && !slices.Contains(events, other) {
				events = append(events, other) // it shows that only the warning is left
			}
			continue
		}
		if e.Kind, e.Message = "cleared", "no longer found"; e.Cluster != "" {
			e.Message += " on " + e.Cluster
		}
		events = append(events, e)
	}
	l.findings = current
	return events
}

func (l *Log) stallChanges(r *finding.Report) (events []Event) {
	if l.stalled == nil {
		l.stalled = map[string]bool{}
	}
	for _, f := range r.LagByFlow() {
		switch {
		case f.StalledPartitions > 0 && !l.stalled[f.Flow]:
			events = append(events, Event{Kind: "stalled", Flow: f.Flow,
				Message: fmt.Sprintf("replication does not advance in %s of %s partitions",
					finding.FormatCount(f.StalledPartitions), finding.FormatCount(f.Partitions))})
			l.stalled[f.Flow] = true
		case f.StalledPartitions == 0 && l.stalled[f.Flow] && f.UnknownPartitions < f.Partitions:
			events = append(events, Event{Kind: "advancing", Flow: f.Flow, Message: "no partition is known to be stalled"})
			l.stalled[f.Flow] = false
		}
	}
	return events
}
