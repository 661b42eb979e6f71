package commit

import (
	"fmt"
	"unicode/utf16"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

const (
	keyMetadataMax                = "offset.metadata.max.bytes"
	DefaultOffsetMetadataMaxBytes = 4096
)

// metadataTooLarge detects commits that the target rejects because the metadata from the source commit exceeds offset.metadata.max.bytes.
var metadataTooLarge = check.Check{Code: codes.CommitMetadataTooLarge, Granularity: finding.PerGroupPartition,
	RequiredFacts: flow.CheckpointAndTargetOffsetFacts | finding.TargetGroup | finding.EffectiveSettings, OptionalFacts: finding.BrokerSettings,
	Applies: MayCommitExceedMetadataLimit, SkipReason: MetadataLimitUnknownReason, Run: findTooLarge, Fixes: raiseLimit}

// MayCommitExceedMetadataLimit reports whether a checkpoint that carries commit metadata has not been committed on the target. If
// offset.metadata.max.bytes is unknown, only metadata longer than the default limit counts.
func MayCommitExceedMetadataLimit(model *flow.Model, s flow.CheckSubject) bool {
	c, st := s.Row.Checkpoint().Get()
	if st != snapshot.Known || CommitMetadataLength(c) == 0 || !flow.AwaitsGroupOffsetSync(model, s) {
		return false
	}
	return CommitMetadataLength(c) > DefaultOffsetMetadataMaxBytes || metadataLimit(s.Flow.Dst, s).Known()
}

// CommitMetadataLength returns the length of a checkpoint's commit metadata as the broker measures it against offset.metadata.max.bytes: in UTF-16
// code units, not bytes.
func CommitMetadataLength(c snapshot.Checkpoint) (n int64) {
	for _, r := range c.Metadata {
		n += int64(utf16.RuneLen(r))
	}
	return n
}

func metadataLimit(c *flow.Cluster, s flow.CheckSubject) snapshot.Fact[int64] {
	return s.Flow.Model.BrokerConfigInt(c, keyMetadataMax)
}

func MetadataLimitUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	if l := metadataLimit(s.Flow.Dst, s); !l.Known() {
		return orNotAsked(l.Reason())
	}
	return nil
}

func findTooLarge(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	row, f := s.Row, s.Flow
	c, t, has, _ := row.CompareTargetWithCheckpoint()
	limit, _ := metadataLimit(f.Dst, s).Get()
	size := CommitMetadataLength(c)
	if size <= limit {
		return nil
	}
	fd := &finding.Finding{
		Observed:        finding.NamedValues{{Name: "length of the metadata", Value: size}, {Name: keyMetadataMax + " on " + f.Target, Value: limit}, {Name: "C", Value: finding.FormatOffsetPair(c.Upstream, c.Downstream)}, flow.TargetOffsetEvidence(t, has)},
		Cause:           fmt.Sprintf("the group commits on %s with %d characters of metadata, which MirrorMaker 2 passes on, but the brokers of %s accept at most %d: they reject the commit (OFFSET_METADATA_TOO_LARGE), so the offset there stays at %s although %d is pending", f.Source, size, f.Target, limit, flow.FormatOffsetOrNone(t, has), c.Downstream),
		Consequence:     "After a failover the group resumes too early, or according to auto.offset.reset. The group's other partitions are committed.",
		ConfirmCommands: []finding.SuggestedCommand{repair.DescribeGroupCommand(f.Dst, row.Group), repair.ConsumeCheckpointsCommand(f), repair.DescribeBrokerConfigsCommand(f.Dst, keyMetadataMax)},
	}
	if v := f.PossibleReleases().Version; v.IsZero() || v.Before(3, 4, 0) {
		fd.Bugs = []string{"KAFKA-14095"}
		fd.Cause += "; up to 3.3.2 MirrorMaker 2 does not log it (KAFKA-14095)"
	}
	return fd
}

func raiseLimit(x check.MergedFinding) []repair.Fix {
	f := x.Flow
	limit := max(DefaultOffsetMetadataMaxBytes, metadataLimit(f.Src, x.Subjects[0]).ValueOr(0))
	for _, row := range x.GroupPartitions() {
		for limit < CommitMetadataLength(row.Checkpoint().ValueOr(snapshot.Checkpoint{})) {
			limit *= 2
		}
	}
	return repair.KafkaFix(fmt.Sprintf("Give the brokers of %s the same limit as those of %s, or make the application commit less metadata: MirrorMaker 2 picks that up with the next offset it translates, not for the one that is pending now.", f.Target, f.Source),
		repair.NextCommitWaitMs(f), repair.SetBrokerConfigStep(f.Dst, keyMetadataMax, metadataLimit(f.Dst, x.Subjects[0]).ValueOr(DefaultOffsetMetadataMaxBytes), limit))
}
