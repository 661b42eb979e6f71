package ofplan

import (
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// EndQuality says how well the end of the replicated records in a partition is known.
type EndQuality int

const (
	ExactEnd   EndQuality = iota
	AssumedEnd            // exact, unless records of producers lie among replicas that were not compared
	LowerBound
)

const (
	// signsOfProducers pass over records that the source does not account for. Here those are what must be replicated back.
	signsOfProducers = proof.AssumeSurplusIsRepeat | proof.AssumeUnknownProducerIsLater | proof.AssumeEarlierReplicator |
		proof.AssumeOtherProducersNotNeeded | proof.AssumeOlderRecordsNotNeeded | proof.AssumeTransformed
	uncomparedRecords = proof.AssumeOnlyReplicas | proof.AssumeDeletedOriginsConsumed
)

// EndOfReplicas takes the translation of a source partition's log end offset.
func EndOfReplicas(row *plan.Row) (int64, EndQuality) {
	switch {
	case !row.HasAcceptedOffset() || row.Level == proof.Unverified || row.Skipped > 0:
		return 0, LowerBound
	case row.Assumptions&signsOfProducers != 0:
		return min(row.AssumedRange.Start, *row.TargetOffset), LowerBound
	case row.Basis != plan.ByRecords || row.Duplicates > 0:
		return *row.TargetOffset, LowerBound
	case row.Assumptions&uncomparedRecords != 0:
		return *row.TargetOffset, AssumedEnd
	}
	return *row.TargetOffset, ExactEnd
}
