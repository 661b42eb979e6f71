package planner_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/expected/plans"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// wantCaveat checks the subjects of a caveat, as JSON, and returns its message.
func wantCaveat(t *testing.T, p *plan.Plan, kind plan.CaveatKind, want string) string {
	t.Helper()
	var found plan.Caveat
	if i := slices.IndexFunc(p.Caveats, func(c plan.Caveat) bool { return c.Kind == kind }); i >= 0 {
		found = p.Caveats[i]
	}
	if got, _ := json.Marshal(found.Subjects); string(got) != want {
		t.Errorf("%s: got %s, want %s", kind, got, want)
	}
	return found.Message
}

func TestExcludedGroupSurvivesSourceLoss(t *testing.T) {
	s := inEpoch4(group(0, "connect-s3-sink", offsets(at("orders", 1, 450))))
	live := build(t, s, planner.Selection{}, nil)
	wantCaveat(t, live, plan.CaveatExcludedGroups, `[{"group":"connect-s3-sink"}]`)
	wantCaveat(t, live, plan.CaveatUncommittedPartitions, `[{"group":"billing","topic":"orders","partitions":[0]}]`)

	state := plan.StateFromPlan(live)
	state.ExcludedGroups = append(state.ExcludedGroups, "nameless")
	p := planFromState(t, snapshotWith(), state, plan.Options{})
	wantCaveat(t, p, plan.CaveatExcludedGroups, `[{"group":"connect-s3-sink"}]`)
	wantCaveat(t, p, plan.CaveatUnknownGroups, `[{"group":"nameless"}]`)

	p = planFromState(t, inEpoch4(), state, plan.Options{AllGroups: true})
	if r := rowOf(t, p, "connect-s3-sink", 1); r.SourceCommit.Offset != 450 || *r.TargetOffset != 400 ||
		r.Assumptions != proof.AssumeSourceNotTruncated { // the offset is that of another group
		t.Errorf("%+v", r)
	}
}

func TestUnreplicatedRecordsAreUnknownWithoutTheSource(t *testing.T) {
	state := plan.StateFromPlan(build(t, snapshotWith(), planner.Selection{}, nil))
	state.LogEnds = []statefile.LogEnds{{Topic: "orders", Partition: 1, Source: 526, Target: 500, Time: 1_699_999_990_000}}
	p := planFromState(t, snapshotWith(), state, plan.Options{})
	because := wantCaveat(t, p, plan.CaveatUnknownDataLoss, `[{"topic":"orders","partitions":[1],"records":26,"estimated":true,"at":"2023-11-14T22:13:10Z"}]`)
	if !strings.Contains(because, "in 1 of 2 partitions") || rowOf(t, p, "payments", 0).Unknown["notMirrored"] == "" {
		t.Errorf("%s: %+v", because, p.Groups)
	}
}

func TestTheUnreplicatedTail(t *testing.T) {
	s := snapshotWith(sourceEnd(1, 530))
	sel := planner.Selection{CountUnreplicated: true}
	wantCaveat(t, build(t, s, sel, nil), plan.CaveatUnreplicatedRecords, `[{"topic":"orders","partitions":[1],"records":30}]`)

	onlyMarkers := func(p planner.TranslationRequest) planner.TranslationResult {
		p.Offset = min(p.Offset, map[int32]int64{0: 1000000, 1: 500}[p.From.Partition])
		return plans.Truth(p)
	}
	wantCaveat(t, build(t, s, sel, onlyMarkers), plan.CaveatUnreplicatedRecords, `null`)

	withoutRecords := func(p planner.TranslationRequest) planner.TranslationResult {
		return planner.TranslationResult{Target: plans.Truth(p).Target}
	}
	wantCaveat(t, build(t, s, sel, withoutRecords), plan.CaveatUnreplicatedRecords, `[{"topic":"orders","partitions":[1],"records":30,"estimated":true}]`)
}

func TestActiveProducers(t *testing.T) {
	wantCaveat(t, build(t, snapshotWith(), planner.Selection{}, nil), plan.CaveatActiveProducers, `null`)
	wantCaveat(t, build(t, snapshotWith(sourceEnd(1, 499)), planner.Selection{}, nil), plan.CaveatActiveProducers, `[{"topic":"orders"}]`)
	for age, want := range map[int64]string{9_000: `[{"topic":"orders"}]`, 11_000: `null`, -11_000: `null`} {
		s, found := snapshotWith(), exactAt(400, proved)
		found.LastSourceTimestamp = s.TakenAt - age
		wantCaveat(t, build(t, s, planner.Selection{}, only(planner.TranslationResult{Target: log500, RecordMatch: found})), plan.CaveatActiveProducers, want)
	}
}

func TestMissingRecordsInTheMiddle(t *testing.T) {
	found := exactAt(400, proved)
	found.Missing = 20
	holes := loss.Find(loss.Evidence{Excuse: loss.Aborts, Syncs: []syncstore.Sync{{Upstream: 510, Downstream: 410}, {Upstream: 1220, Downstream: 420}}})
	p := build(t, snapshotWith(), planner.Selection{}, only(planner.TranslationResult{Target: log500, RecordMatch: found, Holes: &holes}))
	if p.Summary.Missing != 20 || p.Summary.MaxMissing != 700 || !strings.Contains(p.Findings[0].Cause, "is missing 20-700 unconsumed records") {
		t.Errorf("%+v, %+v", p.Summary, p.Findings)
	}
}

func TestTheStreamsNoteUnderTheIdentityPolicy(t *testing.T) {
	commit := at("orders", 1, 400)
	commit.Metadata = "AgAAAYvPf2gA"
	identity := flow(func(f *snapshot.Flow) { f.Policy.Class = "org.apache.kafka.connect.mirror.IdentityReplicationPolicy" })
	s := snapshotWith(identity, addTopic(1, "orders", 900000, 500), group(0, "payments", offsets(commit)))
	isAboutState := func(c plan.Caveat) bool { return c.Kind == plan.CaveatStreamsState }
	if stateless := build(t, s, planner.Selection{}, nil); slices.ContainsFunc(stateless.Caveats, isAboutState) {
		t.Errorf("without a changelog topic: %+v", stateless.Caveats)
	}

	addChangelog(s)
	because := wantCaveat(t, build(t, s, planner.Selection{}, nil), plan.CaveatStreamsState, `[{"group":"payments"}]`)
	if !strings.Contains(because, "it restores its state from the changelog topics of the same name on b") {
		t.Error(because)
	}
}

// sourceEnd sets the log end offset of a source partition of orders.
func sourceEnd(partition int, end int64) func(*snapshot.Snapshot) {
	return topic(0, func(x *snapshot.Topic) { x.Partitions[partition].End = snapshot.KnownFact(end) })
}

func TestLagOfAPartitionWithoutACommit(t *testing.T) {
	s := snapshotWith(sourceEnd(1, 530), group(0, "payments", offsets(at("orders", 0, 400))))
	p := build(t, s, planner.Selection{CountUnreplicated: true, Groups: []string{"payments"}}, nil)
	wantCaveat(t, p, plan.CaveatUnreplicatedRecords, `[{"topic":"orders","partitions":[1],"records":30}]`)
}
