package cutover

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// clusterActivity is the state, on one cluster, of the groups and topics that are being moved.
type clusterActivity struct {
	groups          map[string]apply.LiveGroup
	ends            map[string][]int64 // log end offsets by topic and partition
	withTransaction []string           // topics with an open transaction
}

// observation is the activity on the source (from) and the target (to) at one poll. Its time is when the reads began,
// and includes the monotonic clock reading.
type observation struct {
	time     time.Time
	from, to clusterActivity
}

func (a clusterActivity) runningGroups() (ids []string) {
	for id, g := range a.groups {
		if g.IsRunning() {
			ids = append(ids, id)
		}
	}
	return sorted.Set(ids)
}

// grownTopics returns the topics whose log end offsets differ from the earlier ones.
func (a clusterActivity) grownTopics(earlier map[string][]int64) (topics []string) {
	for topic, ends := range a.ends {
		if before, ok := earlier[topic]; ok && !slices.Equal(ends, before) {
			topics = append(topics, topic)
		}
	}
	return sorted.Set(topics)
}

// committingGroups returns the groups whose committed offsets differ from the earlier ones. This is the only sign of a
// consumer that uses assign(), because it is not a group member.
func (a clusterActivity) committingGroups(earlier clusterActivity) (ids []string) {
	isSameOffset := func(a, b apply.LiveOffset) bool { return a.Offset == b.Offset }
	for id, g := range a.groups {
		if before, ok := earlier.groups[id]; ok && !maps.EqualFunc(g.Offsets, before.Offsets, isSameOffset) {
			ids = append(ids, id)
		}
	}
	return sorted.Set(ids)
}

// activityLog records when topics and groups were last active, by comparing each observation of the clusters with
// the previous one. Log end offsets only grow, so two equal observations also show that nothing was produced between
// them.
type activityLog struct {
	quiet               time.Duration
	ignoresTargetWrites bool
	// These topics may grow, because their producers do not move.
	liveOnSource, liveOnTarget map[string]bool
	// groupsAreProducers is set if the other topics are the groups' own output, which ends when they stop.
	groupsAreProducers bool

	last       *observation
	hadMembers []string             // the groups with members on the source at the observation before the last
	grew       map[string]time.Time // when each source topic last grew
	targetGrew map[string]time.Time // when each target topic last grew
	committed  map[string]time.Time // when each group last committed on the source without having members
	active     map[string]time.Time // when each group last had members or committed on the source
}

func newActivityLog(quiet time.Duration, ignoresTargetWrites bool) *activityLog {
	return &activityLog{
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
// grow from o.from.withTransaction.
func (l *activityLog) add(o *observation) (isStill bool) {
	before := cmp.Or(l.last, &observation{})
	hadMembers := slices.Concat(l.hadMembers, before.from.runningGroups())
	l.last, l.hadMembers = o, before.from.runningGroups()
	o.from.withTransaction = withoutLive(o.from.withTransaction, l.liveOnSource)
	isStill = !before.time.IsZero() && len(o.from.withTransaction) == 0 && len(o.to.runningGroups()) == 0

	mark := func(times map[string]time.Time, names []string) {
		for _, name := range names {
			times[name] = o.time
			isStill = false
		}
	}
	committing := o.from.committingGroups(before.from)
	mark(l.active, slices.Concat(o.from.runningGroups(), committing))
	// A commit counts as one without members only if the group had none at the last three observations. Offsets and members
	// are read separately, so the last commit of a closing member may show one observation after it has left.
	mark(l.committed, slices.DeleteFunc(committing, func(id string) bool {
		return o.from.groups[id].IsRunning() || slices.Contains(hadMembers, id)
	}))
	mark(l.grew, withoutLive(o.from.grownTopics(before.from.ends), l.liveOnSource))
	if !l.ignoresTargetWrites {
		mark(l.targetGrew, withoutLive(o.to.grownTopics(before.to.ends), l.liveOnTarget))
	}
	return isStill
}

// withoutLive removes, in place, the topics that may keep growing because their producers do not move.
func withoutLive(topics []string, isLive map[string]bool) []string {
	return slices.DeleteFunc(topics, func(topic string) bool { return isLive[topic] })
}

// waits returns what the applications must still do, in the order in which they should do it.
func (l *activityLog) waits() (waits []Wait) {
	o := l.last
	written := l.recent(l.grew)

	// Do not ask for producers to be stopped while the groups that write the topics are still active.
	isOwnOutput := l.groupsAreProducers && len(l.recent(l.active)) > 0
	if !isOwnOutput {
		waits = appendWait(waits, WaitProducers, written, nil)
		waits = appendWait(waits, WaitTransactions, without(o.from.withTransaction, written), nil)
	}
	waits = appendWait(waits, WaitConsumers, o.from.runningGroups(), o.from.groups)
	waits = appendWait(waits, WaitCommits, l.recent(l.committed), nil)
	waits = appendWait(waits, WaitTargetConsumers, o.to.runningGroups(), o.to.groups)

	// While the source topics still grow, replication explains new records on the target.
	if len(written) == 0 {
		waits = appendWait(waits, WaitTargetRecords, l.since(l.targetGrew, latestTime(l.grew).Add(l.quiet)), nil)
	}
	return waits
}

// appendWait appends a wait for the named topics or groups, if there are any. If groups has a member of the first one,
// that member becomes the wait's detail.
func appendWait(waits []Wait, kind WaitKind, names []string, groups map[string]apply.LiveGroup) []Wait {
	if len(names) == 0 {
		return waits
	}
	w := Wait{Kind: kind, Names: names}
	if members := groups[names[0]].Members; len(members) > 0 {
		w.Detail = members[0]
	}
	return append(waits, w)
}

// recent returns the topics or groups that were active less than the quiet period before the latest observation.
func (l *activityLog) recent(times map[string]time.Time) []string {
	return l.since(times, time.Time{})
}

// since returns the topics or groups that were active after start, and less than the quiet period before the latest
// observation. times holds when each was last active.
func (l *activityLog) since(times map[string]time.Time, start time.Time) (names []string) {
	for name, at := range times {
		if l.last.time.Sub(at) < l.quiet && at.After(start) {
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
