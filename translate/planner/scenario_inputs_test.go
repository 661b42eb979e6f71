package planner_test

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// The indexes of the clusters in the snapshot.
const (
	onA = iota
	onB
)

const (
	snapshotTime = 1700000001000
	minute       = 60_000
)

var (
	payments = []string{"payments"}
	orders   = []string{"orders"}

	allowSkip    = plan.Options{AllowSkip: true}
	allowRewind  = plan.Options{AllowRewind: true}
	requireProof = plan.Options{RequireProof: true}
	withStreams  = plan.Options{IncludeStreams: true}
	fromEarliest = plan.Options{Fallback: plan.FallbackEarliest}

	withoutSource = planner.Selection{SourceLost: true}
	reversed      = planner.Selection{Reverse: true}
)

// oneOffset reduces the snapshot to the offset of group payments in orders-1.
func oneOffset(s *snapshot.Snapshot) {
	drop(onA, "billing")(s)
	drop(onB, "billing")(s)
	commits(onA, at("orders", 1, 400))(s)
	targetOffset(301)(s)
	checkpoints(func(c *snapshot.CheckpointSummary) { c.Newest = c.Newest[2:] })(s)
}

func commits(cluster int, committed ...snapshot.CommittedOffset) change {
	return group(cluster, "payments", offsets(committed...))
}

func targetOffset(offset int64) change { return commits(onB, at("a.orders", 1, offset)) }

// consumedUpTo gives the group an offset on b that its own consumers have committed.
func consumedUpTo(offset int64) change {
	return group(onB, "payments", func(g *snapshot.Group) {
		g.ProtocolType = "consumer"
		offsets(snapshot.CommittedOffset{Topic: "a.orders", Partition: 1, Offset: offset, LeaderEpoch: 2})(g)
	})
}

func secondGroup(id string) change { return group(onA, id, offsets(at("orders", 1, 450))) }

// readsAudit adds an offset in a topic that is not replicated.
func readsAudit(s *snapshot.Snapshot) {
	addTopic(onA, "audit", 10)(s)
	commits(onA, at("audit", 0, 5), at("orders", 1, 400))(s)
}

func running(cluster int, members ...snapshot.Member) change {
	return group(cluster, "payments", func(g *snapshot.Group) {
		g.State, g.Members, g.ProtocolType = snapshot.KnownFact(kafka.StateStable), snapshot.KnownFact(members), "consumer"
	})
}

func groupType(cluster int, kind kafka.GroupType) change {
	return group(cluster, "payments", func(g *snapshot.Group) { g.Type = snapshot.KnownFact(kind) })
}

func addChangelog(s *snapshot.Snapshot) { addTopic(onA, "payments-totals-changelog", 10)(s) }

func shareGroup(cluster int, positions ...snapshot.SharePosition) change {
	return group(cluster, "payments", func(g *snapshot.Group) {
		g.Type, g.SharePositions = snapshot.KnownFact(kafka.TypeShare), snapshot.KnownFact(positions)
	})
}

func declaredHome(clusters ...string) change {
	home := snapshot.DeclaredHome{Pattern: "*", Matches: func(string) bool { return true }, Clusters: clusters}
	return func(s *snapshot.Snapshot) { s.Scope.Homes = snapshot.DeclaredHomes{home} }
}

func movedToB(s *snapshot.Snapshot) { s.Flows[0].Moves = &snapshot.RecordedMoves{OnTarget: payments} }

func mm2Version(version string) change {
	return func(s *snapshot.Snapshot) { s.MM2Version = version }
}

func checkpointAt(upstream, downstream int64) change {
	return checkpoints(func(c *snapshot.CheckpointSummary) {
		c.Newest[0].Upstream, c.Newest[0].Downstream = upstream, downstream
	})
}

func addCheckpoint(id string, upstream, downstream int64) change {
	return checkpoints(func(c *snapshot.CheckpointSummary) {
		added := c.Newest[0]
		added.Group, added.Upstream, added.Downstream = id, upstream, downstream
		c.Newest = append(c.Newest, added)
	})
}

func unread[T any](fact *snapshot.Fact[T]) { *fact = snapshot.UnknownFact[T](gap) }

func absent[T any](fact *snapshot.Fact[T]) { *fact = snapshot.AbsentFact[T]() }

func unreadConfig(s *snapshot.Snapshot)      { unread(&s.Flows[0].FileConfig) }
func unreadCheckpoints(s *snapshot.Snapshot) { unread(&s.Flows[0].CheckpointSummary) }
func unreadSyncs(s *snapshot.Snapshot)       { unread(&s.Flows[0].Syncs) }
func absentCheckpoints(s *snapshot.Snapshot) { absent(&s.Flows[0].CheckpointSummary) }
func absentSyncs(s *snapshot.Snapshot)       { absent(&s.Flows[0].Syncs) }

func unreadTopics(cluster int) change {
	return func(s *snapshot.Snapshot) { unread(&s.Clusters[cluster].Topics) }
}

func targetTopicNamed(name string) change {
	return topic(onB, func(t *snapshot.Topic) { t.Name = name })
}

func identityPolicy(s *snapshot.Snapshot) {
	s.Flows[0].Policy.Class = "org.apache.kafka.connect.mirror.IdentityReplicationPolicy"
	targetTopicNamed("orders")(s)
	commits(onB, at("orders", 1, 450))(s)
}

func customPolicy(s *snapshot.Snapshot) { s.Flows[0].Policy.Class = "com.example.Policy" }

func offsetsFile(topic string, offset int64) []plan.OffsetOverride {
	return []plan.OffsetOverride{{Group: "payments", Topic: topic, Partition: 1, Offset: offset, Line: 1}}
}

func ordersMappedTo(target string) planner.Selection {
	return planner.Selection{TopicMap: map[string]string{"orders": target}}
}

// fromState plans without the source, from a state file that is a minute old and newer than the checkpoint.
func fromState(edit func(*statefile.State)) planner.Selection {
	state := &statefile.State{Flow: "a->b", WrittenAt: snapshotTime - minute}
	state.Positions = []statefile.Entry{{
		Group: "payments", Topic: "orders", Partition: 1, Offset: 400, Time: state.WrittenAt,
		TargetTopic: "a.orders", TargetTopicID: "orders-on-b", Target: 400,
		Verdict: exactness.Exact, Grade: proved, IsCertified: true,
	}}
	edit(state)
	return planner.Selection{SourceLost: true, State: state}
}

func fromEntry(edit func(*statefile.Entry)) planner.Selection {
	return fromState(func(s *statefile.State) { edit(&s.Positions[0]) })
}

func withOptions(sel planner.Selection, options plan.Options) planner.Selection {
	sel.Options = options
	return sel
}

// answering gives the same result for every offset, by default with a target log of 500 offsets.
func answering(result planner.TranslationResult) lookupFunc {
	result.Target = cmp.Or(result.Target, log500)
	return func(planner.TranslationRequest) planner.TranslationResult { return result }
}

// matching finds offset 400 exactly, unless edit changes that.
func matching(edit func(*search.Translation)) lookupFunc {
	found := exactly(400)
	found.Reason = "records were compared"
	edit(&found)
	return answering(planner.TranslationResult{RecordMatch: &found})
}

func between(low, high int64) lookupFunc {
	return answering(planner.TranslationResult{SyncBounds: &planner.SyncBounds{Low: low, High: high, SyncCount: 2}})
}

var (
	notFound       = answering(planner.TranslationResult{Reason: "no records were read"})
	notMatched     = matching(func(m *search.Translation) { m.Verdict = search.Unverified })
	notReplicated  = matching(func(m *search.Translation) { m.Verdict, m.Unreplicated = search.NotReplicated, 7 })
	epochEndsAt350 = answering(planner.TranslationResult{ResumeAt: ptr(350), RecordMatch: exactAt(350, proved)})
)
