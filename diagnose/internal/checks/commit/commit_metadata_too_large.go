package commit

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

var metadataTooLarge = check.Check{
	Code:          codes.CommitMetadataTooLarge,
	Granularity:   finding.PerGroupPartition,
	RequiredFacts: commitFacts | finding.EffectiveSettings,
	Applies:       outcome.MayCommitExceedMetadataLimit,
	SkipReason:    outcome.MetadataLimitUnknownReason,
}.OnRow(findOversizedMetadata)

// findOversizedMetadata reports a commit that the target rejects. MirrorMaker 2 passes on the metadata of the source
// commit, and the target's offset.metadata.max.bytes may be lower than the source's.
func findOversizedMetadata(row flow.GroupPartition) check.Problem {
	length := outcome.CommitMetadataLength(row.Checkpoint().OrZero())
	limit := outcome.MetadataLimit(row.Flow, row.Flow.Dst).OrZero()
	if length <= limit {
		return nil
	}
	return oversizedMetadata{row: row, length: length, limit: limit}
}

type oversizedMetadata struct {
	row           flow.GroupPartition
	length, limit int64
}

func (p oversizedMetadata) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	fd := &finding.Finding{
		Cause: fmt.Sprintf("the group's commits on %s carry %d characters of metadata, but the brokers of %s accept "+
			"at most %d. MirrorMaker 2 passes the metadata on, so its commit is rejected "+
			"(OFFSET_METADATA_TOO_LARGE). The target offset for %s-%d stays at %s instead of %d",
			f.Source, p.length, f.Target, p.limit, row.Topic, row.Part, targetOffsetText(row), row.Checkpoint().OrZero().Downstream),
		Consequence: "After a failover, the group resumes from an old offset, or uses auto.offset.reset if it has " +
			"no offset. The group's offsets in other partitions are still synced.",
	}
	if v := f.PossibleReleases().Version; v.IsZero() || v.Before(3, 4, 0) {
		fd.Bugs = []string{"KAFKA-14095"}
		fd.Cause += ". Versions up to 3.3.2 do not log the rejection (KAFKA-14095)"
	}
	fd.AddEvidence("length of the metadata", p.length)
	fd.AddEvidence(outcome.KeyMetadataMax+" on "+f.Target, p.limit)
	addCheckpointEvidence(fd, row)
	addTargetOffset(fd, row)
	fd.Confirm(repair.DescribeGroupCommand(f.Dst, row.Group), repair.ConsumeCheckpointsCommand(f))
	fd.Confirm(repair.DescribeBrokerConfigsCommand(f.Dst, outcome.KeyMetadataMax))
	return fd
}

func (p oversizedMetadata) Fixes(m check.MergedFinding) []repair.Fix {
	f := m.Flow
	newLimit := max(outcome.DefaultOffsetMetadataMaxBytes, outcome.MetadataLimit(f, f.Src).OrZero())
	for _, other := range check.ProblemsOfType[oversizedMetadata](m) {
		for newLimit < other.length {
			newLimit *= 2
		}
	}
	text := fmt.Sprintf("Give the brokers of %s the same metadata limit as those of %s, or make the application "+
		"commit less metadata. A change to the application helps only once the group commits a new offset.",
		f.Target, f.Source)
	return repair.KafkaFix(text, repair.NextCommitWaitMs(f), repair.SetBrokerConfigStep(f.Dst, outcome.KeyMetadataMax, p.limit, newLimit))
}
