package replication

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
)

// findUnreadRange takes a partition in which no offset sync shows a gap. Compaction may have removed those that would, and then only
// the records show whether a connector with errors.tolerance=all has dropped some that the group has yet to consume.
func findUnreadRange(row flow.GroupPartition) check.Problem {
	if !row.SourceConnector().ToleratesErrors() || !offsetbounds.IsReadDenied(row.Flow) || offsetbounds.RecordComparison(row) != nil {
		return nil
	}
	if kind, _ := offsetbounds.DoubtAboutRecords(row); kind != finding.DeficitAhead {
		return nil
	}
	return unreadRange{row}
}

type unreadRange struct{ row flow.GroupPartition }

func (p unreadRange) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	fd := &finding.Finding{
		Severity: finding.Warning,
		Kind:     finding.KindUnconfirmed,
		Title:    titleOfPossibleDrop,
		Cause: fmt.Sprintf("with errors.tolerance=all, the source connector drops the records that the target rejects. No offset sync is left "+
			"of %s-%d from offset %d, where %s would resume, and its records may not be read", row.Topic, row.Part, row.SourceOffset().OrZero(), row.Group),
		Consequence: "Unconsumed records may be missing on " + f.Target + ".",
	}
	fd.AddEvidence("U", row.SourceOffset().OrZero())
	fd.Confirm(repair.CompareTopicCommand(f, row.Topic, "the records that are missing on the target"))
	return fd
}

func (unreadRange) Fixes(check.MergedFinding) []repair.Fix {
	return repair.KafkaFix("Grant mm2doctor Read on the replicated topics of both clusters, so that its next run counts the records. "+
		"mm2doctor acls prints the commands.", 0)
}
