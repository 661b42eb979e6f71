package diagnosing

import (
	"context"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/diagnose"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/operations"
)

// forbidsRecords tells --records=false from the default.
func (o *Options) forbidsRecords() bool {
	return o.recordsFlag != nil && o.recordsFlag.Changed && !o.Records
}

// addRecordReaders lets the diagnosis read records. It adds none for a move of cutover, whose plan compares them.
func (o *Options) addRecordReaders(opts *diagnose.Options) {
	if o.recordsFlag == nil && !o.Records && !o.SettlesDoubts {
		return
	}
	comparer := &operations.RecordComparer{IsRepeated: o.isWatching, Followed: o.Followed, ConsumedOnTarget: o.History.ConsumedOnTarget}
	comparer.Files = o.proofFiles
	doubts := &operations.DoubtReader{Comparer: comparer, IsForbidden: o.forbidsRecords(), IsAskedFor: o.Records}
	opts.SettleGaps, opts.SettleDoubts = doubts.CountGaps, doubts.CompareOffsets
	if !o.Records {
		return
	}
	var budgetErr error
	if comparer.Budget, budgetErr = cmdline.ParseBudget(o.ReadBudget); budgetErr != nil {
		opts.SettleGaps = nil
	}
	opts.CompareRecords = func(ctx context.Context, s *session.Session, snap *snapshot.Snapshot, r *finding.Report) error {
		if budgetErr != nil {
			return budgetErr
		}
		comparer.IsWanted = unsettledGroups(r)
		// watch compares records only in some rounds, so a finding about their content would come and go.
		if err := comparer.AddComparisons(ctx, s, snap); err != nil || o.isWatching {
			return err
		}
		return operations.AddContentSamples(ctx, s, snap)
	}
}
