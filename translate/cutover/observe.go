package cutover

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// newActivityLog returns an empty log of when the move's topics and groups were last active. The log ignores new
// records on the target in a failover, and with --accept target-records.
func (r *runner) newActivityLog() *activityLog {
	log := newActivityLog(r.Quiet, r.isSourceLost() || r.isAccepted(AcceptTargetWrites))
	log.groupsAreProducers = r.move.IsConsumersOnly
	return log
}

// observe reads both clusters at once, and adds the result to the log. It reports whether the applications are stopped.
func (r *runner) observe(ctx context.Context, log *activityLog) (isStill bool, _ error) {
	if err := r.checkDrillIsCurrent(); err != nil {
		return false, err
	}
	o, groups := &observation{time: r.Now()}, r.move.GroupIDs()
	previous := cmp.Or(log.last, o).time
	_, to := history.TopicNames(r.move.Topics)
	from, err := r.watchedTopics(ctx)
	if err != nil {
		return false, err
	}

	var fromErr, toErr error
	var wg task.Group
	wg.Go(func() { o.from, fromErr = r.observeSource(ctx, groups, from, previous) })
	o.to, toErr = r.to.observe(ctx, groups, to, previous)
	wg.Wait()
	if fromErr != nil || toErr != nil {
		return false, cmp.Or(fromErr, toErr)
	}

	// Topics whose producers do not move may keep growing on both clusters, and must not hold up the move.
	log.liveOnSource, log.liveOnTarget = map[string]bool{}, map[string]bool{}
	for _, topic := range from {
		log.liveOnSource[topic] = r.roleOf(topic) != history.ProducersMove
	}
	for _, t := range r.move.Topics {
		log.liveOnTarget[t.TargetTopic] = log.liveOnSource[t.Topic]
	}
	isStill = log.add(o)
	r.recordActivity(log)
	return isStill, nil
}

// recordActivity records when producers and consumers were last active, from which the report counts the downtime.
func (r *runner) recordActivity(log *activityLog) {
	times := &r.move.Times
	times.LastRecord = history.LaterTime(times.LastRecord, latestTime(log.grew)).UTC()
	times.LastConsumer = history.LaterTime(times.LastConsumer, latestTime(log.active)).UTC()
	for i := range r.move.Groups {
		g := &r.move.Groups[i]
		g.LastActive = history.LaterTime(g.LastActive, log.active[g.ID]).UTC()
	}
}

// observeSource reads groups and log end offsets on the source. A lost source shows no activity.
func (r *route) observeSource(ctx context.Context, groups, topics []string, previous time.Time) (clusterActivity, error) {
	if r.isSourceLost() {
		return clusterActivity{}, nil
	}
	a, err := r.from.observe(ctx, groups, topics, previous)
	for id, g := range a.groups { // MirrorMaker 2 syncs the other parts' offsets as soon as the group is empty
		maps.DeleteFunc(g.Offsets, func(tp kafka.TopicPartition, _ apply.LiveOffset) bool { return r.leavesOut(id, tp.Topic) })
	}
	return a, err
}

// watchedTopics returns the source topics of the move. In a failback, it adds the topics of the
// previous move that now exist on the source: producers may have begun to write to one that did not exist at the
// readiness check, or had no target topic.
func (r *runner) watchedTopics(ctx context.Context) ([]string, error) {
	topics, _ := history.TopicNames(r.move.Topics)
	if r.previous == nil || r.isSourceLost() || r.move.IsProducersOnly() {
		return topics, nil
	}

	earlier, _ := history.TopicNames(r.previous.Topics)
	earlier = slices.DeleteFunc(without(earlier, topics), r.isOfThirdCluster)
	if len(earlier) == 0 {
		return topics, nil
	}
	existing, err := r.from.topics(ctx)
	return sorted.Set(append(topics, intersect(earlier, existing)...)), err
}

// reportCurrentWaits reports, for a dry run, what the move would wait for right now. It observes the clusters twice,
// because producers show only as a change of the log end offsets.
func (r *runner) reportCurrentWaits(ctx context.Context) error {
	if r.move.IsWritten() {
		return nil
	}
	log := r.newActivityLog()
	_, err := r.observe(ctx, log)
	err = cmp.Or(err, r.Sleep(ctx, r.Poll))
	if err != nil {
		return err
	}
	_, err = r.observe(ctx, log)
	if err == nil {
		r.report(Event{Kind: EventWaiting, Waits: r.waitsOf(log)})
	}
	return err
}

// waitsOf returns what the applications must still do. It marks consumers on the target that all belong to a drill.
func (r *route) waitsOf(log *activityLog) []Wait {
	waits := log.waits()
	for i, w := range waits {
		waits[i].IsForTest = w.Kind == WaitTargetConsumers && len(filter(w.Names, r.history.IsInDrill)) == len(w.Names)
	}
	return waits
}
