package bugs

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/mm2"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// singleSync is a check that runs only on pasted output of Kafka's command-line tools. A user who has printed the
// offset-syncs topic may wonder why it is nearly empty.
var singleSync = check.Check{Code: codes.KnownBug, Applies: isFromPaste}.OnFlow(findSingleSync)

// findSingleSync reports a partition with many consumed records and one offset sync. Before 3.4.1, offset.lag.max
// limits the drift between source and target offsets, not the number of records (KAFKA-14797).
func findSingleSync(f *flow.Flow) check.Problem {
	if emitsRegularly, known := f.EmitsSyncEveryLagMax(); emitsRegularly || !known {
		return nil
	}
	lagMax, _ := f.OffsetLagMax()
	for _, row := range f.GroupPartitions {
		syncs := row.SyncSummary().OrZero()
		if syncs == nil || syncs.Count != 1 {
			continue
		}
		if consumedSince := row.SourceOffset().OrZero() - syncs.Newest.Upstream; consumedSince > 2*(lagMax+1) {
			return partitionWithOneSync{row, lagMax}
		}
	}
	return nil
}

type partitionWithOneSync struct {
	row    flow.GroupPartition
	lagMax int64
}

func (p partitionWithOneSync) Finding() *finding.Finding {
	fd := newBugFinding("KAFKA-14797", finding.Info)
	fd.Cause = fmt.Sprintf("%s-%d has a single offset sync, which is normal before 3.4.1 (KAFKA-14797). In those "+
		"versions, offset.lag.max limits the drift between source and target offsets, not the number of records. So "+
		"a partition without gaps gets one offset sync for each start of the task", p.row.Topic, p.row.Part)
	fd.Consequence = "Offsets are extrapolated from a single offset sync. The result is exact only while the source " +
		"partition has no gaps."
	fd.AddEvidence(mm2.KeyOffsetLagMax, p.lagMax)
	fd.AddEvidence("first", offsetsText(p.row))
	return fd
}

func (partitionWithOneSync) Fixes(check.MergedFinding) []repair.Fix {
	text := "Nothing needs to be done. Releases from 3.4.1 write an offset sync every offset.lag.max records."
	return repair.MM2Fix(text, 0)
}
