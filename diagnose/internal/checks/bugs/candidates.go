package bugs

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/clues"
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

// Candidates returns those of the bugs that affect the flow's MirrorMaker 2 release, and that nothing rules out.
func Candidates(f *flow.Flow, ids []string) (possible []bugs.Bug) {
	if f.PossibleReleases().Version.IsZero() {
		return nil
	}
	for _, id := range ids {
		if bug, ok := bugs.Lookup(id); ok && !isRuledOut(f, bug) {
			possible = append(possible, bug)
		}
	}
	return possible
}

// AddCandidates adds the Candidates to a finding's evidence as possible causes.
func AddCandidates(f *flow.Flow, fd *finding.Finding, ids []string) {
	for _, bug := range Candidates(f, ids) {
		if !slices.Contains(fd.Bugs, bug.ID) {
			fd.AddEvidence("candidate "+bug.ID, bug.Title+" ("+FixVersionsText(bug.ID)+")")
		}
	}
}

func isRuledOut(f *flow.Flow, bug bugs.Bug) bool {
	return bug.Assess(clues.KnownBugInputs(f)).Applicability == bugs.DoesNotApply
}

// FindLoggedBug is called with the IDs of the bugs that could have caused a message in MirrorMaker 2's log. It reports
// the first of them that the flow may have, or returns nil if the release or the snapshot rules them all out.
func FindLoggedBug(f *flow.Flow, ids ...string) check.Problem {
	for _, id := range ids {
		if bug, ok := bugs.Lookup(id); ok && mayBeAffected(f, bug) && !isRuledOut(f, bug) {
			return loggedBug{f, bug}
		}
	}
	return nil
}

type loggedBug struct {
	flow *flow.Flow
	bug  bugs.Bug
}

func (p loggedBug) Finding() *finding.Finding {
	fd := newBugFinding(p.bug.ID, finding.Warning)
	fd.Cause = fmt.Sprintf("the log fits %s, %q, which this release may have", p.bug.ID, p.bug.Title)
	fd.Consequence = p.bug.Effect
	fd.AddEvidence("MirrorMaker 2", p.flow.PossibleReleases().Range.String())
	fd.AddEvidence("fixed in", fixedReleasesText(p.bug))
	return fd
}

func (p loggedBug) Fixes(check.MergedFinding) []repair.Fix {
	return workaroundAndUpgradeFix(p.flow, p.bug)
}
