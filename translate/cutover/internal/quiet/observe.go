package quiet

import (
	"cmp"
	"context"

	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/producer"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/sighting"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/request"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// NewLog returns an empty log of when the move's topics and groups were last active. The log ignores new
// records on the target in a failover, and with --accept target-records.
func NewLog(s *situation.Situation, rec *record.Recorder, opts request.RunOptions) *ActivityLog {
	log := newActivityLog(opts.Quiet, s.IsSourceLost() || s.IsAccepted(cutover.AcceptTargetWrites))
	log.groupsAreProducers = rec.Move.IsConsumersOnly
	return log
}

// Observe reads both clusters at once, and adds the result to the log. It reports whether the applications are stopped.
func Observe(
	ctx context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder, log *ActivityLog,
) (isStill bool, _ error) {
	if err := checkDrillIsCurrent(s, rec); err != nil {
		return false, err
	}
	o, groups := &sighting.Observation{Time: rec.Now()}, rec.Move.GroupIDs()
	previous := cmp.Or(log.Last, o).Time
	_, to := history.TopicNames(rec.Move.Topics)
	from, err := watchedTopics(ctx, in, s, rec)
	if err != nil {
		return false, err
	}

	var fromErr, toErr error
	var wg task.Group
	wg.Go(func() { o.From, fromErr = in.ObserveSource(ctx, s, groups, from, previous) })
	o.To, toErr = in.Target.Observe(ctx, groups, to, previous)
	wg.Wait()
	if fromErr != nil || toErr != nil {
		return false, cmp.Or(fromErr, toErr)
	}

	// Topics whose producers do not move may keep growing on both clusters, and must not hold up the move.
	log.liveOnSource, log.liveOnTarget = map[string]bool{}, map[string]bool{}
	for _, topic := range from {
		log.liveOnSource[topic] = producer.RoleOf(s, topic) != history.ProducersMove
	}
	for _, t := range rec.Move.Topics {
		log.liveOnTarget[t.TargetTopic] = log.liveOnSource[t.Topic]
	}
	isStill = log.add(o)
	recordActivity(rec, log)
	return isStill, nil
}

// recordActivity records when producers and consumers were last active, from which the report counts the downtime.
func recordActivity(rec *record.Recorder, log *ActivityLog) {
	times := &rec.Move.Times
	times.LastRecord = history.LaterTime(times.LastRecord, latestTime(log.grew)).UTC()
	times.LastConsumer = history.LaterTime(times.LastConsumer, latestTime(log.active)).UTC()
	for i := range rec.Move.Groups {
		g := &rec.Move.Groups[i]
		g.LastActive = history.LaterTime(g.LastActive, log.active[g.ID]).UTC()
	}
}

// ReportCurrentWaits reports, for a dry run, what the move would wait for right now. It observes the clusters twice,
// because producers show only as a change of the log end offsets.
func ReportCurrentWaits(
	ctx context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder, opts request.RunOptions,
) error {
	if rec.Move.IsWritten() {
		return nil
	}
	log := NewLog(s, rec, opts)
	_, err := Observe(ctx, in, s, rec, log)
	err = cmp.Or(err, rec.Sleep(ctx, opts.Poll))
	if err != nil {
		return err
	}
	_, err = Observe(ctx, in, s, rec, log)
	if err == nil {
		rec.Report(cutover.Event{Kind: cutover.EventWaiting, Waits: waitsOf(s, log)})
	}
	return err
}

// waitsOf returns what the applications must still do. It marks consumers on the target that all belong to a drill.
func waitsOf(s *situation.Situation, log *ActivityLog) []cutover.Wait {
	waits := log.waits()
	for i, w := range waits {
		waits[i].IsForTest = w.Kind == cutover.WaitTargetConsumers && len(nameset.Filter(w.Names, s.History.IsInDrill)) == len(w.Names)
	}
	return waits
}
