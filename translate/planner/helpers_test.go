package planner_test

import (
	"cmp"
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/expected/plans"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

var gap = &snapshot.UnknownReason{Code: "timeout", Cluster: "b", API: "Some", Why: "no answer"}

// snapshotWith returns base.json with the changes applied.
func snapshotWith(change ...func(s *snapshot.Snapshot)) *snapshot.Snapshot {
	s := plans.Base()
	for _, c := range change {
		c(s)
	}
	return s
}

func edit[T any](f *snapshot.Fact[T], change func(*T)) {
	v, _ := f.Get()
	change(&v)
	*f = snapshot.KnownFact(v)
}

// group changes a group of a cluster (0: a, 1: b).
func group(cluster int, id string, change func(*snapshot.Group)) func(*snapshot.Snapshot) {
	return func(s *snapshot.Snapshot) {
		edit(&s.Clusters[cluster].Groups, func(gs *[]snapshot.Group) {
			*gs = slices.Clone(*gs)
			i := slices.IndexFunc(*gs, func(g snapshot.Group) bool { return g.ID == id })
			if i < 0 {
				*gs = append(*gs, snapshot.Group{ID: id, State: snapshot.KnownFact(kafka.StateEmpty), Type: snapshot.KnownFact(kafka.TypeClassic)})
				slices.SortFunc(*gs, func(a, b snapshot.Group) int { return cmp.Compare(a.ID, b.ID) })
				i = slices.IndexFunc(*gs, func(g snapshot.Group) bool { return g.ID == id })
			}
			change(&(*gs)[i])
		})
	}
}

func drop(cluster int, id string) func(*snapshot.Snapshot) {
	return func(s *snapshot.Snapshot) {
		edit(&s.Clusters[cluster].Groups, func(gs *[]snapshot.Group) {
			*gs = slices.DeleteFunc(slices.Clone(*gs), func(g snapshot.Group) bool { return g.ID == id })
		})
	}
}

func at(topic string, part int32, offset int64) snapshot.CommittedOffset {
	return snapshot.CommittedOffset{Topic: topic, Partition: part, Offset: offset, LeaderEpoch: -1}
}

func offsets(os ...snapshot.CommittedOffset) func(*snapshot.Group) {
	return func(g *snapshot.Group) { g.Offsets = snapshot.KnownFact(os) }
}

// onlyOnTarget removes the other target offsets of "payments", which would be stale without a commit on the source.
func onlyOnTarget(partition int32) func(*snapshot.Snapshot) {
	return group(1, "payments", func(g *snapshot.Group) {
		isOther := func(o snapshot.CommittedOffset) bool { return o.Partition != partition }
		g.Offsets = snapshot.KnownFact(slices.DeleteFunc(slices.Clone(g.Offsets.OrZero()), isOther))
	})
}

func topic(cluster int, change func(*snapshot.Topic)) func(*snapshot.Snapshot) {
	return func(s *snapshot.Snapshot) {
		edit(&s.Clusters[cluster].Topics, func(ts *[]snapshot.Topic) {
			*ts = slices.Clone(*ts)
			(*ts)[0].Partitions = slices.Clone((*ts)[0].Partitions)
			change(&(*ts)[0])
		})
	}
}

func addTopic(cluster int, name string, ends ...int64) func(*snapshot.Snapshot) {
	return func(s *snapshot.Snapshot) {
		edit(&s.Clusters[cluster].Topics, func(ts *[]snapshot.Topic) {
			t := snapshot.Topic{Name: name, ID: name + "-id"}
			for i, e := range ends {
				t.Partitions = append(t.Partitions, snapshot.Partition{ID: int32(i), Start: snapshot.KnownFact(int64(0)), End: snapshot.KnownFact(e), LastStable: snapshot.KnownFact(e)})
			}
			*ts = append(slices.Clone(*ts), t)
			slices.SortFunc(*ts, func(a, b snapshot.Topic) int { return cmp.Compare(a.Name, b.Name) })
		})
	}
}

func flow(change func(*snapshot.Flow)) func(*snapshot.Snapshot) {
	return func(s *snapshot.Snapshot) { change(&s.Flows[0]) }
}

func syncs(change func(*snapshot.OffsetSyncSummary)) func(*snapshot.Snapshot) {
	return flow(func(f *snapshot.Flow) {
		edit(&f.Syncs, func(y *snapshot.OffsetSyncSummary) { y.Partitions = slices.Clone(y.Partitions); change(y) })
	})
}

func checkpoints(change func(*snapshot.CheckpointSummary)) func(*snapshot.Snapshot) {
	return flow(func(f *snapshot.Flow) {
		edit(&f.CheckpointSummary, func(c *snapshot.CheckpointSummary) { c.Newest = slices.Clone(c.Newest); change(c) })
	})
}

func setting(key, value string) func(*snapshot.Snapshot) {
	return flow(func(f *snapshot.Flow) {
		edit(&f.FileConfig, func(c *snapshot.ConnectorConfigs) {
			c.Checkpoint = slices.Clone(c.Checkpoint)
			for i := range c.Checkpoint {
				if c.Checkpoint[i].Key == key {
					c.Checkpoint[i].Value, c.Checkpoint[i].Default = value, false
				}
			}
		})
	})
}

// lookupFunc answers lookups; nil means plans.Truth.
type lookupFunc func(planner.TranslationRequest) planner.TranslationResult

func draftOf(t testing.TB, s *snapshot.Snapshot, sel planner.Selection) *planner.Draft {
	t.Helper()
	w, err := planner.NewDraft(s, sel)
	if err != nil {
		t.Fatal(err)
	}
	return w
}

func build(t testing.TB, s *snapshot.Snapshot, sel planner.Selection, l lookupFunc) *plan.Plan {
	t.Helper()
	w := draftOf(t, s, sel)
	if l == nil {
		l = plans.Truth
	}
	var as []planner.TranslationResult
	for _, p := range w.OffsetsToTranslate() {
		as = append(as, certify(l(p)))
	}
	p := planner.Build(w, as, finding.ToolInfo{Name: "mm2doctor"})
	p.SetDigest()
	checkInvariants(t, p)
	return p
}

// certify gives a made-up record match the proof that the checker would have given it, unless the test has chosen one.
func certify(a planner.TranslationResult) planner.TranslationResult {
	if m := a.RecordMatch; m != nil && m.Safe == (proof.Offset{}) && m.Verdict != search.Unverified {
		a.RecordMatch = new(*m)
		a.RecordMatch.Safe = plans.Proved(m.Offset)
	}
	return a
}

// checkInvariants checks that target offsets are within the log, that unwritten rows have none, and that the summary is the sum of the
// rows.
func checkInvariants(t testing.TB, p *plan.Plan) {
	t.Helper()
	var s plan.Summary
	for _, g := range p.Groups {
		s.Groups++
		if g.Action == plan.ActionRefused {
			s.RefusedGroups++
			if len(g.Rows) == 0 {
				s.Refused++
			}
			if g.RefusalCode == 0 || g.Reason == "" || g.Fix == "" {
				t.Errorf("group %s is refused without a reason: %+v", g.Group, g)
			}
		}
		if g.Persistence.Status == "" || g.Persistence.Reason == "" {
			t.Errorf("group %s: nothing about what holds", g.Group)
		}
		for _, r := range g.Rows {
			name := g.Group + " " + r.TargetTopic
			switch r.Action {
			case plan.ActionCommit, plan.ActionAlreadyCorrect:
				if r.TargetOffset == nil || *r.TargetOffset < r.TargetLogStart || *r.TargetOffset > r.TargetLogEnd || r.TargetLogStart < 0 {
					t.Errorf("%s: To outside the log: %+v", name, r)
				}
				if r.Skipped > 0 && !p.Options.AllowSkip {
					t.Errorf("%s skips: %+v", name, r)
				}
				if r.CurrentCommit != nil && *r.TargetOffset < r.CurrentCommit.Offset && *r.TargetOffset < r.TargetLogEnd && !p.Options.AllowRewind && !(r.Basis == "fallback" && p.Options.Fallback == "earliest") {
					t.Errorf("%s goes back: %+v", name, r)
				}
				if g.Action == plan.ActionRefused || r.Basis == "" || r.Level == "" {
					t.Errorf("%s: %+v", name, r)
				}
			case plan.ActionRefused:
				if r.RefusalCode == 0 || r.Reason == "" || r.TargetOffset != nil {
					t.Errorf("%s: refused without a reason, or with a number: %+v", name, r)
				}
				s.Refused++
			case plan.ActionLeaveUnchanged:
				if r.Reason == "" || r.TargetOffset != nil {
					t.Errorf("%s: %+v", name, r)
				}
				s.LeftUnchanged++
			default:
				t.Errorf("%s: action %q", name, r.Action)
			}
			if r.RefusedOffset != nil && (r.Action != plan.ActionRefused || r.RefusalCode == 713 || r.RefusalCode == 703) {
				t.Errorf("%s: would be %d: %+v", name, *r.RefusedOffset, r)
			}
			if r.MaxDuplicates < r.Duplicates || r.Duplicates < 0 || r.Skipped < 0 || r.DeletedOnTarget < 0 {
				t.Errorf("%s: counts %+v", name, r)
			}
			if r.Action == plan.ActionCommit {
				s.ToCommit++
			}
			if r.Action == plan.ActionCommit || r.Action == plan.ActionAlreadyCorrect { // an already correct offset has the same impact on consumers
				s.Duplicates += r.Duplicates
				s.MaxDuplicates += r.MaxDuplicates
				if len(r.DueCheckpoints) > 0 {
					s.MaxDuplicates += *r.TargetOffset - slices.Min(r.DueCheckpoints)
				}
				s.Skipped += r.Skipped
				s.DeletedOnTarget += r.DeletedOnTarget
				s.Unreplicated += r.Unreplicated
				s.Missing += r.Missing
				s.MaxMissing += r.MaxMissing
				s.EvidenceLevels.Add(r.Level)
			}
			if r.Action == plan.ActionAlreadyCorrect {
				s.AlreadyCorrect++
			}
		}
	}
	if p.From.Lost {
		s.Unknown.NotMirrored = "the source is lost"
	}
	if s != p.Summary {
		t.Errorf("summary %+v, rows say %+v", p.Summary, s)
	}
	if err := p.CheckVersionAndDigest(); err != nil {
		t.Error(err)
	}
	for _, f := range p.Findings {
		if f.Slug == "" || f.Cause == "" || f.SubjectCount == 0 {
			t.Errorf("finding %+v", f)
		}
	}
}

func groupOf(t testing.TB, p *plan.Plan, id string) *plan.Group {
	t.Helper()
	for i := range p.Groups {
		if p.Groups[i].Group == id {
			return &p.Groups[i]
		}
	}
	t.Fatalf("the plan has no group %s", id)
	return nil
}

func rowOf(t testing.TB, p *plan.Plan, id string, part int32) *plan.Row {
	t.Helper()
	g := groupOf(t, p, id)
	for i := range g.Rows {
		if g.Rows[i].Partition == part {
			return &g.Rows[i]
		}
	}
	t.Fatalf("group %s has no partition %d", id, part)
	return nil
}
