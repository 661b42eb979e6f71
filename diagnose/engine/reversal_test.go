package engine

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Both snapshots are of Kafka 3.9.1. a had 1,040 records, of which 40 never reached b. The group then read 300 new records on b,
// and the clusters were exchanged in the file. In the first, b has deleted 200 records. In the second, the tasks of a->b have
// started too, and have raised the group's offset on b from 1300 to 1344.
const (
	exchangedClusters = "fixtures/recorded/snapshots/skips/exchanged-clusters.json.gz"
	orphanedTasks     = "fixtures/recorded/formats/9/snapshot.json"
)

func readAlone(t *testing.T, name string) *snapshot.Snapshot {
	return flows.ReadSnapshot(t, name).WithoutPrevious()
}

func ordersOf(summary snapshot.Fact[snapshot.OffsetSyncSummary]) *snapshot.PartitionSyncs {
	partitions := summary.OrZero().Partitions
	return &partitions[slices.IndexFunc(partitions, func(p snapshot.PartitionSyncs) bool { return p.Topic == "orders" })]
}

func keepOnlySyncs(p *snapshot.PartitionSyncs, oldest, newest snapshot.Sync) {
	*p = snapshot.PartitionSyncs{Topic: p.Topic, Count: 2, Oldest: oldest, Newest: newest}
}

func findingWithSlug(r *finding.Report, slug finding.Slug) *finding.Finding {
	if at := slices.IndexFunc(r.Findings, func(f finding.Finding) bool { return f.Slug == slug }); at >= 0 {
		return &r.Findings[at]
	}
	return nil
}

func TestFailbackByExchangingTheClusters(t *testing.T) {
	const maySkip, resumes = "MM2D-404 unknown up to 40", " goes-on 0"
	moveLastOppositeSync := func(s *snapshot.Snapshot, upstream, downstream int64) {
		back := ordersOf(s.Flows[0].OppositeSyncs)
		last := back.Newest
		last.Upstream, last.Downstream = upstream, downstream
		keepOnlySyncs(back, back.Oldest, last)
	}
	addTransform := func(s *snapshot.Snapshot) {
		add := func(c *snapshot.ConnectorConfigs) { flows.SetConfig(&c.Source, mm2.KeyTransforms, "origin") }
		flows.EditFact(&s.Flows[0].RunningConfig, add)
		flows.EditFact(&s.Flows[0].FileConfig, add)
	}
	for name, c := range map[string]struct {
		change               func(*snapshot.Snapshot)
		want, replicatedBack string
	}{
		"as recorded":            {func(*snapshot.Snapshot) {}, maySkip, "800-840 records"},
		"a->b had finished":      {func(s *snapshot.Snapshot) { moveLastOppositeSync(s, 1039, 1039) }, resumes, "840 records"},
		"b->a began above those": {func(s *snapshot.Snapshot) { moveLastOppositeSync(s, 1039, 199) }, resumes, ""},
		"a was emptied first":    {wipeHome, resumes, ""},
		"a has deleted them since": {func(s *snapshot.Snapshot) {
			topicOf(s, clusterA, "orders").Partitions[0].Start = snapshot.KnownFact[int64](1040)
		}, resumes, ""},
		"a transform has dropped nothing": {addTransform, maySkip, "800-840 records"},
		"a transform drops replicas": {func(s *snapshot.Snapshot) {
			addTransform(s)
			moveLastOppositeSync(s, 999, 149)
		}, resumes, ""},
		"b has deleted all replicas": {func(s *snapshot.Snapshot) { moveLastOppositeSync(s, 999, 199) }, maySkip, ""},
		"b has a short topic with a prefix": {func(s *snapshot.Snapshot) {
			leftover := snapshot.Topic{Name: "a.orders", Partitions: []snapshot.Partition{{End: snapshot.KnownFact[int64](10)}}}
			flows.EditFact(&s.Clusters[clusterB].Topics, func(topics *[]snapshot.Topic) {
				*topics = append(*topics, leftover)
				slices.SortFunc(*topics, func(a, b snapshot.Topic) int { return strings.Compare(a.Name, b.Name) })
			})
		}, maySkip, "800-840 records"},
		"the offset syncs may be its own": {func(s *snapshot.Snapshot) {
			flows.EditFact(&s.Clusters[clusterB].Topics, func(topics *[]snapshot.Topic) {
				*topics = slices.DeleteFunc(*topics, func(t snapshot.Topic) bool { return t.Name == "a.checkpoints.internal" })
			})
		}, resumes, ""},
	} {
		s := readAlone(t, exchangedClusters)
		c.change(s)
		r, _ := Run(s, Options{})
		if got := fmt.Sprint(alarmsOf(r), " ", r.Groups[0].Outcome, " ", r.Groups[0].Skipped); got != c.want {
			t.Errorf("%s: got %q, want %q: %s", name, got, c.want, r.Summary.Text)
		}
		found := findingWithSlug(r, slugs.ReplicatedBack)
		if (found != nil) != (c.replicatedBack != "") || found != nil && !strings.Contains(found.Cause, "replicated "+c.replicatedBack+" of orders") {
			t.Errorf("%s: want %q replicated back: %+v", name, c.replicatedBack, found)
		}
	}
}

// wipeHome makes the opposite flow's offset syncs those of a longer topic on a, which was deleted before the flow began.
func wipeHome(s *snapshot.Snapshot) {
	back := ordersOf(s.Flows[0].OppositeSyncs)
	last := back.Newest
	last.Upstream, last.Time = 5000, last.Time-2*flows.Minute
	keepOnlySyncs(back, back.Oldest, last)
}

func topicOf(s *snapshot.Snapshot, cluster int, name string) *snapshot.Topic {
	topics := s.Clusters[cluster].Topics.OrZero()
	return &topics[slices.IndexFunc(topics, func(t snapshot.Topic) bool { return t.Name == name })]
}

// The source has deleted its first 200 records, which cannot explain 1,040 earlier ones on the target.
func TestDeletedOriginsDoNotExplainASurplus(t *testing.T) {
	s := readAlone(t, exchangedClusters)
	s.Flows[0].OppositeSyncs = snapshot.Fact[snapshot.OffsetSyncSummary]{}
	if r, _ := Run(s, Options{}); !strings.Contains(r.Groups[0].Text, "0 skipped unless the target has other producers") {
		t.Errorf("got %q", r.Groups[0].Text)
	}
}

func TestCommitOfOppositeFlowIsNoProgress(t *testing.T) {
	sourceCommit := func(s *snapshot.Snapshot) *snapshot.CommittedOffset {
		return &s.Clusters[clusterB].Groups.OrZero()[1].Offsets.OrZero()[0]
	}
	for name, c := range map[string]struct {
		change     func(*snapshot.Snapshot)
		isReported bool
	}{
		"as recorded":                 {func(*snapshot.Snapshot) {}, true},
		"a consumer has committed it": {func(s *snapshot.Snapshot) { sourceCommit(s).LeaderEpoch = 0 }, false},
		"it has been reset":           {func(s *snapshot.Snapshot) { s.Flows[0].OppositeCheckpoints.OrZero()[0].Downstream++ }, false},
		"it is from the failover":     {func(s *snapshot.Snapshot) { s.Flows[0].OppositeCheckpoints.OrZero()[0].Upstream = 1000 }, false},
	} {
		s := readAlone(t, orphanedTasks)
		c.change(s)
		r, _ := Run(s, Options{})
		found := findingWithSlug(r, slugs.CommitOfOppositeFlow)
		if (found != nil) != c.isReported || c.isReported != (r.Groups[0].Outcome == finding.OutcomeUnknown) {
			t.Fatalf("%s: %s, %s", name, r.Groups[0].Outcome, flows.IndexSeverities(r))
		}
		want := []string{"a->b.emit.heartbeats.enabled"}
		if found != nil && (r.Summary.Verdict != finding.VerdictBroken || !slices.Equal(settingsOf(found), want)) {
			t.Errorf("%s: %s, and the fix sets %q", name, r.Summary.Verdict, settingsOf(found))
		}
		readsCheckpoints := func(step finding.FixStep) bool { return strings.Contains(step.Command, "checkpoints.internal") }
		if found != nil && (slices.ContainsFunc(found.Fixes[0].Steps, readsCheckpoints) || !strings.Contains(found.Fixes[0].Text, "not from checkpoints")) {
			t.Errorf("%s: the fix trusts the checkpoints: %+v", name, found.Fixes[0])
		}
	}
}

func TestTasksOfDisabledFlowMayBelongToAnotherFile(t *testing.T) {
	for areOrphaned, want := range map[bool]string{true: "The disabled flow a->b still has running tasks", false: ""} {
		s := readAlone(t, orphanedTasks)
		s.Flows[0].Workers[1].AreTasksOrphaned = areOrphaned
		r, _ := Run(s, Options{})
		title := ""
		if found := findingWithSlug(r, slugs.DisabledFlowHasTasks); found != nil {
			title = found.Title
		}
		if title != want {
			t.Errorf("with disabled connectors = %t: %q, want %q", areOrphaned, title, want)
		}
	}
}

func TestUnreadOppositeFlowIsNamed(t *testing.T) {
	denied := &snapshot.UnknownReason{Code: snapshot.ReasonDenied}
	for name, change := range map[string]func(*snapshot.Flow){
		"offset syncs": func(f *snapshot.Flow) { f.OppositeSyncs = snapshot.UnknownFact[snapshot.OffsetSyncSummary](denied) },
		"checkpoints":  func(f *snapshot.Flow) { f.OppositeCheckpoints = snapshot.UnknownFact[[]snapshot.Checkpoint](denied) },
	} {
		s := readAlone(t, exchangedClusters)
		change(&s.Flows[0])
		r, _ := Run(s, Options{})
		if found := findingWithSlug(r, slugs.UnseenOppositeFlow); found == nil || !strings.HasPrefix(found.Notice, "not checked: whether a->b ran earlier") {
			t.Errorf("%s: %+v", name, found)
		}
	}
}
