package planner_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/expected/plans"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

var (
	proved     = proof.Grade{Level: proof.Proved}
	bounded    = proof.Grade{Level: proof.Bounded}
	unverified = proof.Grade{Level: proof.Unverified}
	sampled    = proof.Grade{Level: proof.Assumed, Assumptions: proof.AssumeInOrder, SampleSpacing: 64}
)

// withGrade returns a proved offset, weakened to a grade.
func withGrade(offset int64, g proof.Grade) proof.Offset {
	switch g.WithDefaultLevel().Level {
	case proof.Unverified:
		return proof.Unchecked(offset)
	case proof.Bounded:
		return plans.Proved(offset).AsLowerBound()
	}
	return plans.Proved(offset).Assuming(g.Assumptions)
}

// accountOf returns what these offset syncs say about a source and a target of 500 offsets.
func accountOf(syncs ...proof.OffsetPair) *account.Account {
	log := account.Log{Range: proof.Range{End: 500}}
	return account.FromSyncs(account.Partitions{Source: log, Target: log, Syncs: syncs})
}

func exactAt(offset int64, g proof.Grade) *search.Translation {
	return &search.Translation{Offset: offset, Low: offset, High: offset, Verdict: search.Exact, Safe: withGrade(offset, g)}
}

func TestLevelAndDuplicatesOfARow(t *testing.T) {
	syncs, balanced := &planner.SyncBounds{Low: 350, High: 450}, accountOf(proof.OffsetPair{Source: 349, Target: 349}, proof.OffsetPair{Source: 450, Target: 450})
	unread := func(to int64, more proof.Assumptions) proof.Grade {
		return proof.Grade{Level: proof.Assumed, Assumptions: proof.AssumeOnlyReplicas | more, AssumedRange: proof.Range{End: to}, AssumedOffsets: to}
	}
	repeated := &search.Translation{Offset: 400, Low: 400, High: 400, Verdict: search.ExactMayRepeat, Safe: plans.Proved(400), MaxDuplicates: 90}
	earliest, strict := plan.Options{Fallback: "earliest", AllowRewind: true}, plan.Options{Fallback: "earliest", AllowRewind: true, RequireProof: true}
	for name, c := range map[string]struct {
		answer   planner.TranslationResult
		options  plan.Options
		unmapped bool
		grade    proof.Grade
		to, most int64
	}{
		"records":                      {answer: planner.TranslationResult{RecordMatch: exactAt(400, proved)}, grade: proved, to: 400},
		"no grade":                     {answer: planner.TranslationResult{RecordMatch: exactAt(400, proof.Grade{})}, grade: unverified, to: 400},
		"a later repeat":               {answer: planner.TranslationResult{RecordMatch: repeated}, grade: proved, to: 400, most: 90},
		"epoch unchecked":              {answer: planner.TranslationResult{RecordMatch: exactAt(400, proved), EpochUnchecked: true}, grade: proved.WithAssumptions(proof.AssumeSourceNotTruncated), to: 400},
		"offset syncs":                 {answer: planner.TranslationResult{SyncBounds: syncs, Account: balanced}, grade: bounded, to: 350, most: 100},
		"no account":                   {answer: planner.TranslationResult{SyncBounds: syncs}, grade: unread(350, 0), to: 350, most: 100},
		"replicated again":             {answer: planner.TranslationResult{SyncBounds: &planner.SyncBounds{Low: 350, High: 450, IsReplicatedAgain: true}, Account: balanced}, grade: bounded, to: 350, most: 150},
		"refuted syncs":                {answer: planner.TranslationResult{SyncBounds: syncs, Account: balanced, RecordMatch: &search.Translation{AreSyncsRefuted: true}}, grade: bounded.WithAssumptions(proof.AssumeSyncsCurrent), to: 350, most: 150},
		"MirrorMaker 2":                {grade: unread(301, proof.AssumeCheckpointRight), to: 301, most: 199},
		"MirrorMaker 2, accounted for": {answer: planner.TranslationResult{Account: balanced}, grade: bounded, to: 301, most: 199},
		"log start":                    {answer: planner.TranslationResult{EpochUnchecked: true}, unmapped: true, options: earliest, grade: bounded, most: 500},
		"log end":                      {unmapped: true, options: plan.Options{Fallback: "latest", AllowSkip: true}, grade: unverified, to: 500},
		"proof required":               {answer: planner.TranslationResult{RecordMatch: exactAt(400, sampled)}, options: strict, grade: bounded, most: 500},
	} {
		s := snapshotWith()
		if c.unmapped {
			s = snapshotWith(noMM2, noCheckpoint)
		}
		c.answer.Target = log500
		r := rowOf(t, build(t, s, planner.Selection{Options: c.options}, only(c.answer)), "payments", 1)
		if !r.HasAcceptedOffset() || r.Grade != c.grade || *r.TargetOffset != c.to || r.Duplicates != 0 || r.MaxDuplicates != c.most {
			t.Errorf("%s: %+v", name, r)
		}
	}
}

func TestRequireProofRefusesAssumedOffsets(t *testing.T) {
	p := build(t, snapshotWith(), planner.Selection{Options: plan.Options{RequireProof: true}}, only(planner.TranslationResult{Target: log500, RecordMatch: exactAt(400, sampled)}))
	g := groupOf(t, p, "payments")
	if g.RefusalCode != codes.PlanWouldSkip || !strings.HasPrefix(g.Fix, "raise --read-budget") || !strings.Contains(g.Reason, "only if the replicator preserved record order") {
		t.Errorf("%+v", g)
	}
	if p.Summary.EvidenceLevels != (plan.EvidenceCounts{Proved: 1}) {
		t.Errorf("%+v", p.Summary)
	}
}

func TestRewindToLowerBoundReportsDuplicates(t *testing.T) {
	streams := group(0, "payments", offsets(snapshot.CommittedOffset{Topic: "orders", Partition: 1, Offset: 400, LeaderEpoch: -1, Metadata: "AgAAAYvPf2gA"}))
	s := snapshotWith(streams, noCheckpoint, onlyOnTarget(1))
	next := groupOf(t, build(t, s, planner.Selection{}, only(planner.TranslationResult{Target: log500, SyncBounds: &planner.SyncBounds{High: 450}, OverBudget: true})), "payments").Fix
	namesCost := strings.Contains(next, "adds up to 301 duplicates") && strings.Contains(next, "repartition topics into the state stores")
	if !strings.HasPrefix(next, "the read budget ran out") || !namesCost {
		t.Error(next)
	}
}

// planFromState plans without the source, from a state that was written and read back.
func planFromState(t *testing.T, s *snapshot.Snapshot, state *statefile.State, o plan.Options) *plan.Plan {
	t.Helper()
	var file bytes.Buffer
	if err := state.Write(&file); err != nil {
		t.Fatal(err)
	}
	state, err := statefile.Read(&file)
	if err != nil {
		t.Fatal(err)
	}
	return build(t, s, planner.Selection{SourceLost: true, State: state, Options: o, CountUnreplicated: true}, func(p planner.TranslationRequest) planner.TranslationResult {
		return planner.TranslationResult{Target: plans.Truth(p).Target}
	})
}

func TestATruncatedSource(t *testing.T) {
	s := snapshotWith(group(0, "payments", offsets(snapshot.CommittedOffset{Topic: "orders", Partition: 1, Offset: 400, LeaderEpoch: 3})))
	rewind := planner.Selection{Options: plan.Options{AllowRewind: true}}
	p := build(t, s, rewind, func(p planner.TranslationRequest) planner.TranslationResult {
		if p.LeaderEpoch == nil || *p.LeaderEpoch != 3 {
			return plans.Truth(p)
		}
		return planner.TranslationResult{Target: log500, ResumeAt: new(int64(250)), RecordMatch: exactAt(250, proved)}
	})
	if r := rowOf(t, p, "payments", 1); r.SourceCommit.Offset != 400 || *r.ResumeAt != 250 || *r.TargetOffset != 250 || p.Findings[len(p.Findings)-1].Slug != "source-truncated" {
		t.Fatalf("%+v, %+v", r, p.Findings)
	}

	state := plan.StateFromPlan(p)
	for i := range state.Positions {
		state.Positions[i].Time = 1 // the checkpoint of the same commit is newer
	}
	if r := rowOf(t, planFromState(t, s, state, rewind.Options), "payments", 1); r.SourceOrigin != "checkpoint" || r.SourceCommit.Offset != 400 || *r.ResumeAt != 250 || *r.TargetOffset != 250 {
		t.Errorf("from the state file: %+v", r)
	}

	if r := rowOf(t, build(t, s, rewind, only(planner.TranslationResult{Target: log500, ResumeAt: new(int64(250))})), "payments", 1); r.RefusalCode != codes.Untranslatable {
		t.Errorf("MirrorMaker 2's number for the committed offset was used: %+v", r)
	}
}

func TestLevelsFromAStateFile(t *testing.T) {
	const repeat, storedLevel = exactness.ExactMayRepeat, proof.AssumeStoredLevelRight
	for name, c := range map[string]struct {
		stored      statefile.Entry
		level       proof.Level
		assumptions proof.Assumptions
		most        int64
	}{
		"the very offset":    {statefile.Entry{Offset: 400, Verdict: "exact", Grade: proved, IsCertified: true}, proof.Proved, 0, 0},
		"assumed":            {statefile.Entry{Offset: 400, Verdict: repeat, Grade: sampled, IsCertified: true, MaxDuplicates: 9}, proof.Assumed, proof.AssumeInOrder, 9},
		"no certificate":     {statefile.Entry{Offset: 400, Verdict: "exact", Grade: proved}, proof.Assumed, storedLevel, 0},
		"no level":           {statefile.Entry{Offset: 400, Verdict: "exact"}, proof.Unverified, 0, 0},
		"no level, a repeat": {statefile.Entry{Offset: 400, Verdict: repeat}, proof.Unverified, 0, 110},
		"below, proved":      {statefile.Entry{Offset: 390, Verdict: "exact", Grade: proved, IsCertified: true}, proof.Bounded, 0, 110},
		"below, uncertified": {statefile.Entry{Offset: 390, Verdict: "exact", Grade: proved}, proof.Assumed, storedLevel, 110},
		"below, assumed":     {statefile.Entry{Offset: 390, Verdict: "exact", Grade: sampled, IsCertified: true}, proof.Assumed, proof.AssumeInOrder, 110},
	} {
		x := c.stored
		x.Group, x.Topic, x.TargetTopic, x.Partition, x.Target, x.Time = "payments", "orders", "a.orders", 1, 390, 1
		r := rowOf(t, planFromState(t, inEpoch4(), stateInEpoch(4, x), plan.Options{}), "payments", 1)
		if *r.TargetOffset != 390 || r.Level != c.level || r.Assumptions != c.assumptions || r.Duplicates != 0 || r.MaxDuplicates != c.most {
			t.Errorf("%s: %+v", name, r)
		}
	}
}

func inEpoch4(change ...func(*snapshot.Snapshot)) *snapshot.Snapshot {
	epoch := topic(1, func(t *snapshot.Topic) { t.ID, t.Partitions[1].LeaderEpoch = "id", snapshot.KnownFact[int32](4) })
	return snapshotWith(append(change, epoch)...)
}

func stateInEpoch(epoch int32, stored ...statefile.Entry) *statefile.State {
	for i := range stored {
		stored[i].TargetTopicID = "id"
	}
	return &statefile.State{Flow: "a->b", Positions: stored, LogEnds: []statefile.LogEnds{{Topic: "orders", Partition: 1, Target: 500, TargetEpoch: &epoch}}}
}

func TestStoredOffsetsBesideOffsetSyncs(t *testing.T) {
	for name, c := range map[string]struct {
		stored  statefile.Entry
		syncs   *planner.SyncBounds
		verdict exactness.Verdict
		most    int64
	}{
		"replicated again since":     {statefile.Entry{Offset: 400, Target: 390, Verdict: "exact", Grade: proved}, &planner.SyncBounds{Low: 350, High: 480, IsReplicatedAgain: true}, exactness.ExactMayRepeat, 110},
		"an assumed one is no limit": {statefile.Entry{Offset: 410, Target: 360, Verdict: "exact", Grade: sampled}, &planner.SyncBounds{Low: 350, High: 480}, "bound", 130},
		"deleted on both":            {statefile.Entry{Offset: 400, Verdict: "gone", Grade: proved}, nil, "gone", 0},
	} {
		x := c.stored
		x.Group, x.Topic, x.TargetTopic, x.Partition, x.Time = "other", "orders", "a.orders", 1, 1
		sel := planner.Selection{SourceLost: true, Options: plan.Options{AllowRewind: true}, State: &statefile.State{Flow: "a->b", Positions: []statefile.Entry{x}}}
		r := rowOf(t, build(t, snapshotWith(), sel, only(planner.TranslationResult{Target: log500, SyncBounds: c.syncs})), "payments", 1)
		if r.Verdict != c.verdict || r.MaxDuplicates != c.most {
			t.Errorf("%s: %+v", name, r)
		}
	}
}

func TestATruncatedTarget(t *testing.T) {
	if r := rowOf(t, build(t, snapshotWith(), planner.Selection{}, only(planner.TranslationResult{Target: log500, HasStaleSyncs: true})), "payments", 1); r.RefusalCode != codes.Untranslatable {
		t.Errorf("MirrorMaker 2's offset was used: %+v", r)
	}
	stored := statefile.Entry{Group: "payments", Topic: "orders", TargetTopic: "a.orders", Partition: 1, Offset: 400, Target: 390, Verdict: "exact", Grade: proved, Time: 1}
	for storedEnd, isUsed := range map[int64]bool{500: true, 501: false} {
		state := &statefile.State{Flow: "a->b", Positions: []statefile.Entry{stored}, LogEnds: []statefile.LogEnds{{Topic: "orders", Partition: 1, Target: storedEnd, Time: -5}}}
		if r := rowOf(t, planFromState(t, snapshotWith(), state, plan.Options{}), "payments", 1); (r.Basis == "state") != isUsed {
			t.Errorf("the log ended at %d: %+v", storedEnd, r)
		}
	}
}

func TestAnElectionSinceTheStateFile(t *testing.T) {
	stored := statefile.Entry{Group: "payments", Topic: "orders", TargetTopic: "a.orders", Partition: 1, Offset: 400, Target: 390,
		Verdict: "exact", Grade: proved, IsCertified: true, Time: 1}
	noEpoch := stateInEpoch(4, stored)
	noEpoch.LogEnds[0].TargetEpoch = nil
	for name, c := range map[string]struct {
		state *statefile.State
		want  proof.Assumptions
	}{
		"the same epoch":   {stateInEpoch(4, stored), 0},
		"an earlier epoch": {stateInEpoch(3, stored), proof.AssumeTargetNotTruncated},
		"no epoch":         {noEpoch, proof.AssumeTargetNotTruncated},
	} {
		r := rowOf(t, planFromState(t, inEpoch4(), c.state, plan.Options{}), "payments", 1)
		if r.Level != proved.WithAssumptions(c.want).Level || r.Assumptions != c.want {
			t.Errorf("%s: %+v", name, r)
		}
	}
}

func TestWhatTheTargetAndTheLedgerAddToTheStateFile(t *testing.T) {
	stored := statefile.Entry{Group: "payments", Topic: "orders", TargetTopic: "a.orders", Partition: 1, Offset: 400, Target: 390,
		Verdict: "exact", Grade: proved, IsCertified: true, Time: 1}
	unread := stored
	unread.Grade = proved.WithAssumptions(proof.AssumeOnlyReplicas)
	for name, c := range map[string]struct {
		entry            statefile.Entry
		obstacles        []int64
		epochEnd, offset int64
		assumes          proof.Assumptions
	}{
		"a clean election":     {stored, nil, 500, 390, 0},
		"an unclean election":  {stored, nil, 380, 390, proof.AssumeTargetNotTruncated},
		"a target-only record": {unread, []int64{370}, 500, 370, proof.AssumeOnlyReplicas},
	} {
		d := draftOf(t, inEpoch4(), planner.Selection{SourceLost: true, State: stateInEpoch(3, c.entry), Options: plan.Options{AllowRewind: true}})
		requests, intact := d.OffsetsToTranslate(), planner.IntactLogs{}
		for seen := range d.StoredTargetLogs(requests) {
			intact[seen] = c.epochEnd
		}
		d.SetIntactLogs(intact)
		var answers []planner.TranslationResult
		for _, q := range requests {
			answers = append(answers, planner.TranslationResult{Target: plans.Truth(q).Target, StoredObstacles: c.obstacles})
		}
		r := rowOf(t, planner.Build(d, answers, finding.ToolInfo{}), "payments", 1)
		if *r.TranslatedOffset() != c.offset || r.Assumptions != c.assumes {
			t.Errorf("%s: %+v", name, r)
		}
	}
}
