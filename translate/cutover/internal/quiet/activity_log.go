package quiet

import (
	"cmp"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/sighting"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// ActivityLog records when topics and groups were last active, by comparing each observation of the clusters with
// the previous one. Log end offsets only grow, so two equal observations also show that nothing was produced between
// them.
type ActivityLog struct {
	quiet               time.Duration
	ignoresTargetWrites bool
	// These topics may grow, because their producers do not move.
	liveOnSource, liveOnTarget map[string]bool
	// groupsAreProducers is set if the other topics are the groups' own output, which ends when they stop.
	groupsAreProducers bool

	Last       *sighting.Observation
	hadMembers []string             // the groups with members on the source at the observation before the last
	grew       map[string]time.Time // when each source topic last grew
	targetGrew map[string]time.Time // when each target topic last grew
	committed  map[string]time.Time // when each group last committed on the source without having members
	active     map[string]time.Time // when each group last had members or committed on the source
}

func newActivityLog(quiet time.Duration, ignoresTargetWrites bool) *ActivityLog {
	return &ActivityLog{
		quiet:               quiet,
		ignoresTargetWrites: ignoresTargetWrites,
		grew:                map[string]time.Time{},
		targetGrew:          map[string]time.Time{},
		committed:           map[string]time.Time{},
		active:              map[string]time.Time{},
	}
}

// add records an observation. It reports whether the applications are stopped: no group has members, no transaction is
// open on the source, and no watched offset has changed since the previous observation. It removes the topics that may
// grow from o.From.WithTransaction.
func (l *ActivityLog) add(o *sighting.Observation) (isStill bool) {
	before := cmp.Or(l.Last, &sighting.Observation{})
	hadMembers := slices.Concat(l.hadMembers, before.From.RunningGroups())
	l.Last, l.hadMembers = o, before.From.RunningGroups()
	o.From.WithTransaction = withoutLive(o.From.WithTransaction, l.liveOnSource)
	isStill = !before.Time.IsZero() && len(o.From.WithTransaction) == 0 && len(o.To.RunningGroups()) == 0

	mark := func(times map[string]time.Time, names []string) {
		for _, name := range names {
			times[name] = o.Time
			isStill = false
		}
	}
	committing := o.From.CommittingGroups(before.From)
	mark(l.active, slices.Concat(o.From.RunningGroups(), committing))
	// A commit counts as one without members only if the group had none at the last three observations. Offsets and members
	// are read separately, so the last commit of a closing member may show one observation after it has left.
	mark(l.committed, slices.DeleteFunc(committing, func(id string) bool {
		return o.From.Groups[id].IsRunning() || slices.Contains(hadMembers, id)
	}))
	mark(l.grew, withoutLive(o.From.GrownTopics(before.From.Ends), l.liveOnSource))
	if !l.ignoresTargetWrites {
		mark(l.targetGrew, withoutLive(o.To.GrownTopics(before.To.Ends), l.liveOnTarget))
	}
	return isStill
}

// withoutLive removes, in place, the topics that may keep growing because their producers do not move.
func withoutLive(topics []string, isLive map[string]bool) []string {
	return slices.DeleteFunc(topics, func(topic string) bool { return isLive[topic] })
}

// waits returns what the applications must still do, in the order in which they should do it.
func (l *ActivityLog) waits() (waits []cutover.Wait) {
	o := l.Last
	written := l.recent(l.grew)

	// Do not ask for producers to be stopped while the groups that write the topics are still active.
	isOwnOutput := l.groupsAreProducers && len(l.recent(l.active)) > 0
	if !isOwnOutput {
		waits = appendWait(waits, cutover.WaitProducers, written, nil)
		waits = appendWait(waits, cutover.WaitTransactions, nameset.Without(o.From.WithTransaction, written), nil)
	}
	waits = appendWait(waits, cutover.WaitConsumers, o.From.RunningGroups(), o.From.Groups)
	waits = appendWait(waits, cutover.WaitCommits, l.recent(l.committed), nil)
	waits = appendWait(waits, cutover.WaitTargetConsumers, o.To.RunningGroups(), o.To.Groups)

	// While the source topics still grow, replication explains new records on the target.
	if len(written) == 0 {
		waits = appendWait(waits, cutover.WaitTargetRecords, l.since(l.targetGrew, latestTime(l.grew).Add(l.quiet)), nil)
	}
	return waits
}

// appendWait appends a wait for the named topics or groups, if there are any. If groups has a member of the first one,
// that member becomes the wait's detail.
func appendWait(waits []cutover.Wait, kind cutover.WaitKind, names []string, groups map[string]apply.LiveGroup) []cutover.Wait {
	if len(names) == 0 {
		return waits
	}
	w := cutover.Wait{Kind: kind, Names: names}
	if members := groups[names[0]].Members; len(members) > 0 {
		w.Detail = members[0]
	}
	return append(waits, w)
}

// recent returns the topics or groups that were active less than the quiet period before the latest observation.
func (l *ActivityLog) recent(times map[string]time.Time) []string {
	return l.since(times, time.Time{})
}

// since returns the topics or groups that were active after start, and less than the quiet period before the latest
// observation. times holds when each was last active.
func (l *ActivityLog) since(times map[string]time.Time, start time.Time) (names []string) {
	for name, at := range times {
		if l.Last.Time.Sub(at) < l.quiet && at.After(start) {
			names = append(names, name)
		}
	}
	return sorted.Set(names)
}

func latestTime(times map[string]time.Time) (last time.Time) {
	for _, at := range times {
		last = history.LaterTime(last, at)
	}
	return last
}
