package bugs

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2/bugs"
)

// CandidatesByCode lists, for a finding, the bugs that have the same symptom but leave no trace that would prove them.
var CandidatesByCode = map[finding.Code][]string{
	codes.NoSyncForPartition:     {"KAFKA-12558"},
	codes.OffsetSyncStale:        {"KAFKA-12558"},
	codes.OffsetSyncRewound:      {"KAFKA-12226"},
	codes.TopicNotReplicated:     {"KAFKA-9218", "KAFKA-15086"},
	codes.ReplicationStalled:     {"KAFKA-10332", "KAFKA-9851"},
	codes.CheckpointsEmpty:       {"KAFKA-17232", "KAFKA-14545", "MINOR-9545"},
	codes.GroupWithoutCheckpoint: {"KAFKA-14545", "KAFKA-15086", "MINOR-9545"},
	codes.TargetBehindCheckpoint: {"KAFKA-15607", "KAFKA-14095"},
	codes.ConfigNotInForce:       {"KAFKA-15372", "KAFKA-9228"},
	codes.CheckpointTaskStorm:    {"KAFKA-14837", "KAFKA-16838"},
}

// AddCandidates adds to a finding's evidence those of the bugs that the flow's release has, unless a fact rules them out.
func AddCandidates(f *flow.Flow, fd *finding.Finding, ids []string) {
	for _, id := range ids {
		b, ok := bugs.Lookup(id)
		if ok && !f.PossibleReleases().Version.IsZero() && !slices.Contains(fd.Bugs, id) && b.Assess(f.KnownBugInputs()).Applicability != bugs.DoesNotApply {
			fd.AddEvidence("candidate "+id, b.Title+" ("+FixVersionsText(id)+")")
		}
	}
}

// CandidateFinding returns a finding for the first of the bugs that the flow may have, given that its log has that bug's message. It
// returns nil if the release or a fact rules them all out.
func CandidateFinding(f *flow.Flow, ids ...string) *finding.Finding {
	for _, id := range ids {
		b, ok := bugs.Lookup(id)
		if !ok || !mayBeAffected(f, b) || b.Assess(f.KnownBugInputs()).Applicability == bugs.DoesNotApply {
			continue
		}
		return &finding.Finding{Code: codes.KnownBug, ID: "MM2D-601/" + b.ID, Severity: finding.Warning, Bugs: []string{b.ID},
			Observed:    finding.NamedValues{{Name: "MirrorMaker 2", Value: f.PossibleReleases().Range.String()}, {Name: "fixed in", Value: fixedReleasesText(b)}},
			Cause:       fmt.Sprintf("the log fits %s, %q, which this release may have", b.ID, b.Title),
			Consequence: b.Effect,
			Detail:      upgrade(b)(check.MergedFinding{Flow: f})}
	}
	return nil
}

// singleSync explains why an old release wrote only one offset sync for many records. It runs only on pasted output, whose reader has
// looked at the offset-syncs topic.
var singleSync = check.Check{Code: codes.KnownBug, Granularity: finding.PerFlow, Run: findSingleSync, Fixes: check.FixesFromDetail,
	Applies: func(model *flow.Model, _ flow.CheckSubject) bool { return model.IsFromPaste() }}

func findSingleSync(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	if regular, known := f.EmitsSyncEveryLagMax(); regular || !known {
		return nil
	}
	lagMax, _ := f.OffsetLagMax()
	at := slices.IndexFunc(f.GroupPartitions, func(row flow.GroupPartition) bool {
		syncs := row.SyncSummary().ValueOr(nil)
		return syncs != nil && syncs.Count == 1 && row.SourceOffset().ValueOr(0)-syncs.Newest.Upstream > 2*lagMax+2
	})
	if at < 0 {
		return nil
	}
	row := f.GroupPartitions[at]
	return &finding.Finding{ID: "MM2D-601/KAFKA-14797", Severity: finding.Info, Bugs: []string{"KAFKA-14797"},
		Observed: finding.NamedValues{{Name: flow.KeyOffsetLagMax, Value: lagMax}, {Name: "first", Value: offsetsText(row)}},
		Cause: fmt.Sprintf("%s-%d has a single offset sync, which is normal before 3.4.1 (KAFKA-14797): offset.lag.max limits the drift between source and target offsets, "+
			"not the number of records, so a partition without gaps gets one offset sync for each start of the task", row.Topic, row.Part),
		Consequence: "Offsets are extrapolated from that offset sync, which is exact only while the source partition has no gaps.",
		Detail:      repair.MM2Fix("Nothing needs to be done. Releases from 3.4.1 write an offset sync every offset.lag.max records.", 0)}
}
