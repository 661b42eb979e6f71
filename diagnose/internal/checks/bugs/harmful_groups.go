package bugs

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/clues"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2/bugs"
)

// triggeredByOneGroup has, for a symptom, the bug by which another group's negative offset can cause it.
var triggeredByOneGroup = map[finding.Code]string{
	codes.CheckpointsEmpty:       "KAFKA-14545",
	codes.GroupWithoutCheckpoint: "KAFKA-14545",
	codes.CheckpointBehind:       "KAFKA-14545",
	codes.TargetBehindCheckpoint: "KAFKA-15607",
}

// DescribeHarmfulGroups names the groups that may cause a symptom of the other groups of their task, or returns "".
func DescribeHarmfulGroups(f *flow.Flow, symptom finding.Code) string {
	bug, isPossible := possibleBugOfOneGroup(f, symptom)
	if !isPossible {
		return ""
	}
	if trigger := describeTrigger(f, bug.ID); trigger != "" {
		return fmt.Sprintf("%s, which can stop all groups of its task (%s, %s). %s", trigger, bug.ID, FixVersionsText(bug.ID), bug.Workaround)
	}
	return ""
}

// HarmfulGroups returns the groups that DescribeHarmfulGroups names.
func HarmfulGroups(f *flow.Flow, symptom finding.Code) (ids []string) {
	if bug, isPossible := possibleBugOfOneGroup(f, symptom); isPossible {
		ids, _ = clues.GroupsThatTrigger(f, bug.ID)
	}
	return ids
}

// possibleBugOfOneGroup returns the bug by which one group causes a symptom in others, if the flow's release may have it.
func possibleBugOfOneGroup(f *flow.Flow, symptom finding.Code) (_ bugs.Bug, isPossible bool) {
	bug, exists := bugs.Lookup(triggeredByOneGroup[symptom])
	return bug, exists && mayBeAffected(f, bug)
}

// MayBeHarmedByOtherGroup reports whether the flow's release may let one group stop the others.
func MayBeHarmedByOtherGroup(f *flow.Flow) bool {
	for _, id := range triggeredByOneGroup {
		if bug, exists := bugs.Lookup(id); exists && mayBeAffected(f, bug) {
			return true
		}
	}
	return false
}

func describeTrigger(f *flow.Flow, bugID string) string {
	groups, on := clues.GroupsThatTrigger(f, bugID)
	if len(groups) == 0 {
		return ""
	}
	return fmt.Sprintf("group %s has a negative offset on %s", flow.JoinTruncated(groups, 3), on.Alias)
}
