package accuracy

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
)

// recordsMaybeRead is a target offset above records that only the target has, in a group that has run there.
type recordsMaybeRead struct{ unconsumedBelowOffset }

func (p recordsMaybeRead) Finding() *finding.Finding {
	fd, target := p.unconsumedBelowOffset.Finding(), p.row.Flow.Target
	fd.Slug, fd.Severity, fd.Kind = slugs.MaybeReadOnTarget, finding.Warning, "maybe read on the target"
	fd.Title = "The target offset may skip records that only " + target + " has"
	fd.Cause += fmt.Sprintf(". The group has run on %s, and nothing shows whether it has read them there", target)
	fd.Consequence = fmt.Sprintf("If it has not, a consumer that fails over skips %s.", p.obstacle.Skipped.WithNoun("record"))
	fd.OccurredMs = timeOfLastSurplus(p.row)
	return fd
}

// timeOfLastSurplus lets an answer cover these records, and no later ones. It is 0 if the offset syncs no longer show a surplus.
func timeOfLastSurplus(row flow.GroupPartition) int64 {
	if syncs := row.SyncSummary().OrZero(); syncs != nil && syncs.LastDuplicateEvent != nil {
		return syncs.LastDuplicateEvent.After.Time
	}
	return 0
}

func (p recordsMaybeRead) Fixes(m check.MergedFinding) []repair.Fix {
	f := m.Flow
	var entries []finding.IgnoreEntry
	newestMs := lists.Max(m.GroupPartitions(), timeOfLastSurplus)
	for _, row := range m.GroupPartitions() {
		entry := finding.IgnoreEntry{Rule: string(slugs.MaybeReadOnTarget), Flow: f.Name(), Group: row.Group, Topic: row.Topic}
		entry.OccurredMs, entry.Reason = newestMs, "read-there"
		entries = lists.AppendNew(entries, entry)
	}
	accept := fmt.Sprintf("Has the group read these records on %s? If so, add to .mm2doctor.yaml: %s.", f.Target, finding.IgnoreLine(entries...))
	rewinds := p.unconsumedBelowOffset.Fixes(m)
	for i := range rewinds {
		rewinds[i].If = gate.Condition{Kind: gate.RecordsUnreadThere, Cluster: f.Target}
	}
	return append(repair.KafkaFix(accept, 0), rewinds...)
}
