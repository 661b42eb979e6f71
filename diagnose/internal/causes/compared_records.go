package causes

import (
	"cmp"
	"maps"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// addComparedOffsets adds the exact target offsets found by comparing records to the report. Failed comparisons are listed as not checked.
func (e *Explainer) addComparedOffsets(rows []Row) {
	for i := range rows {
		row, c := rows[i].Result, offsetbounds.RecordComparison(rows[i].Partition)
		if c == nil {
			continue
		}
		row.Unknown = maps.Clone(row.Unknown) // rows may share the map
		if c.TargetOffset != nil {
			row.EvidenceLevel, row.Assumptions, row.SampleSpacing = cmp.Or(c.EvidenceLevel, "unverified"), c.Assumptions, c.SampleSpacing
		}
		if c.AssumptionsText != "" {
			e.notChecked.Count(finding.NotChecked{Check: finding.Code(codes.WouldSkipRecords).String(), Flow: row.Flow, Count: 1,
				Why: "the offsets found by comparing records are assumed, not proved: they are correct if " + c.AssumptionsText})
		}
		if c.Exact && c.TargetOffset != nil {
			row.ExactOffset, row.Basis = snapshot.KnownFact(*c.TargetOffset), "records"
			delete(row.Unknown, "exact")
			continue
		}
		row.Unknown["exact"] = c.InexactReason
		if c.TargetOffset == nil {
			e.notChecked.Count(finding.NotChecked{Check: finding.Code(codes.WouldSkipRecords).String(), Flow: row.Flow, Count: 1,
				Why: "records were not compared, so the numbers are based on the offset syncs: " + c.InexactReason})
		}
	}
}

// addAssumedDuplicates adds a "not checked" entry for each target offset that is correct only if the extra records
// below it are duplicates, and not records of another producer. This is not reported as a finding, because every
// unclean restart of MirrorMaker 2 causes duplicates that look the same in the offset syncs.
func (e *Explainer) addAssumedDuplicates(rows []Row) {
	for i := range rows {
		if row := rows[i].Result; row.Resume != nil && row.Resume.AssumesRepeats {
			why := "the target has more offsets than the source. The extra records are either duplicates, or come " +
				"from other producers and would be skipped in a failover"
			why += offsetbounds.AdviceToSettle(rows[i].Partition)
			e.notChecked.Count(finding.NotChecked{Check: finding.Code(codes.WouldSkipRecords).String(), Flow: row.Flow, Count: 1, Why: why})
		}
	}
}
