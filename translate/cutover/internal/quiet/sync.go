package quiet

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// ReplanAfterSync returns a plan to write at once, in place of one that only MirrorMaker 2's group offset sync has outdated.
// The quiet period of the earlier plan holds for it too, since no application has been active since.
//
// It returns nil in any other case, also if a read fails. The next quiet period then reports that.
func ReplanAfterSync(
	ctx context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder, log *ActivityLog, earlier *plan.Plan,
) *plan.Plan {
	candidate, err := NewCandidatePlan(ctx, in, s, rec)
	if err != nil {
		return nil
	}
	setAwaitedLag(s, candidate)
	if candidate.lag.Records > 0 || !differsOnlyBySync(earlier, candidate.Plan) {
		return nil
	}
	if isStill, _ := Observe(ctx, in, s, rec, log); !isStill {
		return nil
	}
	return candidate.Plan
}

// differsOnlyBySync reports whether two plans set the same offsets, and the target has got commits between them that are all
// known to be MirrorMaker 2's.
func differsOnlyBySync(earlier, later *plan.Plan) bool {
	hasSyncedCommit := false
	isSameRow := func(before, now plan.Row) bool {
		isUnchanged := isSameValue(before.CurrentCommit, now.CurrentCommit)
		hasSyncedCommit = hasSyncedCommit || !isUnchanged
		return setsSameOffset(&before, &now) && (isUnchanged || now.IsSynced)
	}
	isSameGroup := func(before, now plan.Group) bool {
		hasGotMembers := now.HadMembersOnTarget && !before.HadMembersOnTarget
		return before.Group == now.Group && !hasGotMembers && slices.EqualFunc(before.Rows, now.Rows, isSameRow)
	}
	return slices.EqualFunc(earlier.Groups, later.Groups, isSameGroup) && hasSyncedCommit
}

// setsSameOffset reports whether the operator, who has confirmed one row, has confirmed the other.
func setsSameOffset(a, b *plan.Row) bool {
	isSamePartition := a.SourcePartition() == b.SourcePartition() && a.TargetPartition() == b.TargetPartition()
	isSameLog := a.TopicID == b.TopicID && a.TargetTopicID == b.TargetTopicID
	isSameTranslation := isSameValue(a.SourceCommit, b.SourceCommit) && isSameValue(a.TargetOffset, b.TargetOffset)
	isSameRisk := a.HasAcceptedOffset() == b.HasAcceptedOffset() && a.Skipped == b.Skipped && a.IsSkippedUnknown() == b.IsSkippedUnknown()
	return isSamePartition && isSameLog && isSameTranslation && isSameRisk
}

func isSameValue[T comparable](a, b *T) bool { return a == b || a != nil && b != nil && *a == *b }
