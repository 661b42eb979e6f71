package outcome

import (
	"unicode/utf16"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// The broker setting that limits the metadata of a commit, and its default.
const (
	KeyMetadataMax                = "offset.metadata.max.bytes"
	DefaultOffsetMetadataMaxBytes = 4096
)

// MayCommitExceedMetadataLimit reports whether a checkpoint that carries commit metadata has not been committed on the
// target. If offset.metadata.max.bytes is unknown, only metadata longer than the default limit counts.
func MayCommitExceedMetadataLimit(model *flow.Model, s flow.CheckSubject) bool {
	length := CommitMetadataLength(s.Row.Checkpoint().OrZero())
	if length == 0 || !flow.AwaitsGroupOffsetSync(model, s) {
		return false
	}
	return length > DefaultOffsetMetadataMaxBytes || MetadataLimit(s.Flow, s.Flow.Dst).Known()
}

// CommitMetadataLength returns the length of a checkpoint's commit metadata as the broker measures it against
// offset.metadata.max.bytes: in UTF-16 code units, not bytes.
func CommitMetadataLength(c snapshot.Checkpoint) (n int64) {
	for _, r := range c.Metadata {
		n += int64(utf16.RuneLen(r))
	}
	return n
}

// MetadataLimit returns the offset.metadata.max.bytes of a cluster.
func MetadataLimit(f *flow.Flow, c *flow.Cluster) snapshot.Fact[int64] {
	return f.Model.BrokerConfigInt(c, KeyMetadataMax)
}

// MetadataLimitUnknownReason returns why the target's offset.metadata.max.bytes is unknown, or nil if it is known.
func MetadataLimitUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	if limit := MetadataLimit(s.Flow, s.Flow.Dst); !limit.Known() {
		return snapshot.OrNotRequested(limit.Reason())
	}
	return nil
}
