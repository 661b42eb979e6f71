package causes

import (
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/detect"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// notCheckedWith returns what the checks could not decide, and then what the rows leave open.
func (p *Problems) notCheckedWith(flows []Flow) []finding.NotChecked {
	list := p.notChecked.Clone()
	for _, f := range flows {
		for _, rows := range [][]Row{f.Rows, f.ReturnedRows, f.StaleRows} {
			for _, row := range rows {
				if row.isUnchecked {
					countUnknownRow(list, row)
				}
			}
		}
	}
	for _, f := range flows {
		countUnprovedComparisons(list, f.ReturnedRows)
		countUnprovedComparisons(list, f.StaleRows)
		countUnprovedComparisons(list, f.Rows)
		countAssumedDuplicates(list, f.Rows)
	}
	return list.Entries
}

// notCheckedCodeByStage gives the finding code to list under "not checked" when a group partition's status is unknown at a stage.
var notCheckedCodeByStage = map[finding.Stage]finding.Code{
	finding.StageReplication: codes.TopicNotReplicated,
	finding.StageOffsetSyncs: codes.NoSyncForPartition,
	finding.StageCheckpoints: codes.GroupWithoutCheckpoint,
	finding.StageCommit:      codes.TargetBehindCheckpoint,
	finding.StageAccuracy:    codes.NegativeLag,
}

func countUnknownRow(list *detect.NotCheckedList, r Row) {
	row, f, a := r.Partition, r.Partition.Flow, r.decision.Assessment
	a.UnknownReason = r.whyUnchecked
	s := finding.Subject{Group: row.Group, Topic: row.Topic}
	n := finding.NotChecked{
		Check:   notCheckedCodeByStage[max(a.Stage, 0)].String(),
		Flow:    f.Name(),
		Subject: &s,
		Count:   1,
		Why:     a.UnknownReason.String(),
		Needs:   neededToDecideText(f, a),
		// The overview says that MirrorMaker 2 may be stopped, or that its worker was not asked.
		IsDetail: a.UnknownKey == outcome.FactRunning || f.LacksConnectURL() && !a.UnknownReason.IsRequestFailure(),
	}
	if o := list.Count(n); o.Subject == nil {
		o.Subject, o.Needs = n.Subject, n.Needs
	}
}

// neededToDecideText returns what the user must supply or check so that the unknown status of a group partition can be
// determined, or "".
func neededToDecideText(f *flow.Flow, a outcome.Assessment) string {
	switch {
	case a.UnknownReason.HasCode(snapshot.ReasonDenied):
		return "the ACL named in MM2D-003"
	case a.UnknownKey == outcome.FactRunning:
		return "checking MirrorMaker 2's process and its log (MM2D-112)"
	case a.UnknownReason.HasCode(snapshot.ReasonNeedsSecondSnapshot):
		return "two snapshots: --observe " + (time.Duration(f.CheckpointDeadlineMs()+f.GroupSyncDeadlineMs()) * time.Millisecond).String()
	case a.UnknownKey == "filters" || a.UnknownKey == "settings":
		return "the configuration: mm2doctor diagnose mm2.properties"
	case a.UnknownKey == "mm2Expected":
		return "--mm2-version"
	case a.UnknownKey == "checkpoint":
		return repair.ShowAssignedGroupsCommand(f).Command
	}
	return ""
}

// countUnprovedComparisons lists the comparisons of records that have failed, or rest on assumptions.
func countUnprovedComparisons(list *detect.NotCheckedList, rows []Row) {
	for _, row := range rows {
		c := offsetbounds.RecordComparison(row.Partition)
		if c != nil && c.AssumptionsText != "" {
			why := "the offsets found by comparing records are assumed, not proved: they are correct if " + c.AssumptionsText
			list.Count(mayStillSkip(row, why))
		}
		if c != nil && c.TargetOffset == nil {
			list.Count(mayStillSkip(row, "records were not compared, so the numbers are based on the offset syncs: "+c.InexactReason))
		}
	}
}

// countAssumedDuplicates lists each target offset that is correct only if the extra records below it are duplicates, and not
// records of another producer. This is not reported as a finding, because every unclean restart of MirrorMaker 2 causes
// duplicates that look the same in the offset syncs.
func countAssumedDuplicates(list *detect.NotCheckedList, rows []Row) {
	const why = "the target has more offsets than the source. The extra records are either duplicates, or come " +
		"from other producers and would be skipped in a failover"
	for _, row := range rows {
		if row.Result.Resume.AssumesRepeats {
			list.Count(mayStillSkip(row, why+offsetbounds.AdviceToSettle(row.Partition)))
		}
	}
}

func mayStillSkip(row Row, why string) finding.NotChecked {
	return finding.NotChecked{Check: codes.WouldSkipRecords.String(), Flow: row.Result.Flow, Count: 1, Why: why}
}
