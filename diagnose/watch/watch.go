// Package watch diagnoses flows at an interval for as long as it runs. It tracks what a single snapshot cannot show,
// such as stalled replication, logs what changes, and serves the latest result as metrics and as a page. It never
// writes to a cluster.
package watch

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/task"
)

const DefaultInterval = 30 * time.Second

type Config struct {
	Interval time.Duration // from the start of one diagnosis to the start of the next
	Diagnose diagnose.Options
	Log      *Log // may be nil
	Now      func() time.Time
	Sleep    func(context.Context, time.Duration) error

	// HeldBack returns how long the process has waited for --read-rate or a quota so far. It may be nil.
	HeldBack func() time.Duration
	// Open opens a session, at the start and whenever the configuration has changed. The Watcher closes it.
	Open func(context.Context) (*session.Session, error)
	// RunAlongside, if not nil, runs in its own goroutine while the Watcher diagnoses. It is started again for each new
	// session, gets its own copy of that session, and must return when its context ends.
	RunAlongside func(context.Context, *session.Session)
}

// Status is the result of the latest diagnosis. It is never modified, so that HTTP handlers can read it while the next
// diagnosis runs.
type Status struct {
	Report      *finding.Report // without partitions; without flows if Err is set
	Err         error           // why there is no diagnosis
	ReloadErr   error           // why the changed configuration is not in use
	FinishedAt  time.Time
	LastSuccess map[string]time.Time           // by flow: when both clusters were last read
	Samples     map[string][]finding.LagSample // by flow, oldest first

	heldBack time.Duration // Config.HeldBack at FinishedAt
}

// failure describes Err or ReloadErr. It is empty if there is neither.
func (s *Status) failure() string {
	switch {
	case s.Err != nil:
		return "no diagnosis: " + s.Err.Error() + "; trying again"
	case s.ReloadErr != nil:
		return "the previous configuration stays in use: " + s.ReloadErr.Error()
	}
	return ""
}

// Watcher diagnoses the flows at an interval. While Run is running, Status is the only method that may be called.
type Watcher struct {
	config Config
	status atomic.Pointer[Status]

	session    *session.Session
	series     *diagnose.Series
	beside     *task.Future[struct{}] // the run of Config.RunAlongside; may be nil
	stopBeside func()
	lagHistory lag.History // outlives a session, so that a changed configuration does not reset the age of the lag
}

func New(c Config) *Watcher { return &Watcher{config: c} }

// Status returns the result of the latest diagnosis, or nil until the first one has finished.
func (w *Watcher) Status() *Status { return w.status.Load() }

// Run diagnoses repeatedly until ctx ends, and then returns nil. It returns an error only if the first diagnosis shows
// that the input is wrong. An unreachable cluster is reported and tried again.
func (w *Watcher) Run(ctx context.Context) error {
	defer w.closeSession()
	for {
		start := w.config.Now()
		status := w.diagnoseOnce(ctx)
		if ctx.Err() != nil {
			return nil
		}
		if w.Status() == nil && status.Err != nil && !session.IsTransient(status.Err) {
			return status.Err
		}
		w.status.Store(status)
		w.config.Log.writeChanges(status)
		if w.session != nil {
			for _, c := range w.session.Clients {
				c.RecoverFromBrokerFailures(start)
			}
		}
		if w.config.Sleep(ctx, max(w.config.Interval-status.FinishedAt.Sub(start), w.config.Interval/10)) != nil {
			return nil
		}
	}
}

func (w *Watcher) heldBack() time.Duration {
	if w.config.HeldBack == nil {
		return 0
	}
	return w.config.HeldBack()
}

func (w *Watcher) diagnoseOnce(ctx context.Context) *Status {
	if w.beside != nil && w.beside.IsDone() {
		w.beside.Wait() // repeats its panic, since watch must not go on as if it still saved offsets
	}
	status := &Status{Report: &finding.Report{}}
	if err := w.openSessionIfNeeded(ctx); w.session == nil {
		status.Err = err
	} else {
		status.ReloadErr = err
		var result *diagnose.Result
		if result, status.Err = w.series.Next(ctx, w.session); status.Err == nil {
			status.Report = result.Report
			// Neither the page nor the metrics show the partitions, and they take most of a report's memory.
			status.Report.Partitions = nil
			// Pod logs are large and only serve to explain problems, so do not read them while the flows are healthy.
			w.session.ReadPodLogs = status.Report.Summary.Verdict != finding.VerdictHealthy
		}
	}
	status.FinishedAt, status.heldBack = w.config.Now(), w.heldBack()
	status.continueHistory(w.Status())
	return status
}

// openSessionIfNeeded opens a session if there is none, if the configuration has changed, or if the current session
// lacks flows or a Kubernetes Secret. If opening fails, the old session stays in use.
func (w *Watcher) openSessionIfNeeded(ctx context.Context) error {
	hasChanged := w.session != nil && w.session.HasConfigurationChanged(ctx)
	if w.session != nil && !hasChanged && !w.session.ShouldReopen() {
		return nil
	}
	s, err := w.config.Open(ctx)
	if err != nil {
		return err
	}
	if !s.IsLive() {
		return errors.New("the input is a snapshot, not a configuration; specify the configuration, or --source and --target")
	}
	s.CoverWholeDeployment()
	if hasChanged {
		w.logReload(s)
	}
	// A session without flows is replaced in each round, and only the series knows for how long they have been missing.
	if w.session == nil || hasChanged || w.session.FirstUnresolvedFlow() == nil {
		w.series = diagnose.NewSeries(w.config.Diagnose, &w.lagHistory)
	}
	w.closeSession()
	w.session = s
	w.startBeside(ctx)
	s.Request.AllReplicatedTopics = true
	s.ReadIncrementally()
	return nil
}

func (w *Watcher) logReload(next *session.Session) {
	message := "the configuration has changed, and was read again"
	for _, name := range next.FlowsMissingFrom(w.session) {
		message += "; the flow " + name + " is new"
	}
	for _, name := range w.session.FlowsMissingFrom(next) {
		message += "; the flow " + name + " is gone"
	}
	w.config.Log.Write(Event{Time: w.config.Now(), Kind: "reloaded", Message: message})
}

// startBeside starts Config.RunAlongside, if it is set, in a goroutine with its own copy of the session.
func (w *Watcher) startBeside(ctx context.Context) {
	if w.config.RunAlongside == nil {
		return
	}
	ctx, cancel := context.WithCancel(ctx)
	own := w.session.Fork()
	beside := task.Run(func() {
		defer own.Close()
		w.config.RunAlongside(ctx, own)
	})
	w.beside, w.stopBeside = beside, func() { cancel(); beside.Wait() }
}

func (w *Watcher) closeSession() {
	if w.stopBeside != nil {
		w.stopBeside()
	}
	if w.session != nil {
		w.session.Close()
	}
}

// The HTML page plots the replication lag of the last sampleSpan, with at most one sample per sampleStep.
const (
	sampleSpan = 6 * time.Hour
	sampleStep = 10 * time.Second
)

// continueHistory copies LastSuccess and Samples from the previous status, which may be nil, and adds the values of
// this diagnosis. It drops the history of a flow that is no longer configured.
func (s *Status) continueHistory(previous *Status) {
	s.LastSuccess, s.Samples = map[string]time.Time{}, map[string][]finding.LagSample{}
	if previous != nil {
		maps.Copy(s.LastSuccess, previous.LastSuccess)
		maps.Copy(s.Samples, previous.Samples)
	}
	now, current := s.FinishedAt.UnixMilli(), map[string]finding.LagSample{}
	for _, f := range s.Report.Flows {
		if current[f.Name] = (finding.LagSample{}); f.IsReadable {
			s.LastSuccess[f.Name] = s.FinishedAt
		}
	}
	for _, f := range s.Report.LagByFlow() {
		current[f.Flow] = finding.LagSample{Records: f.Records, AgeMs: f.AgeMs}
	}
	if len(current) > 0 {
		maps.DeleteFunc(s.LastSuccess, func(flow string, _ time.Time) bool { _, exists := current[flow]; return !exists })
		maps.DeleteFunc(s.Samples, func(flow string, _ []finding.LagSample) bool { _, exists := current[flow]; return !exists })
	}
	for flow, sample := range current {
		samples := s.Samples[flow]
		if len(samples) > 0 && now-samples[len(samples)-1].TimeMs < sampleStep.Milliseconds() {
			continue
		}
		sample.TimeMs = now
		isOld := func(x finding.LagSample) bool { return now-x.TimeMs > sampleSpan.Milliseconds() }
		s.Samples[flow] = append(slices.DeleteFunc(slices.Clone(samples), isOld), sample)
	}
}
