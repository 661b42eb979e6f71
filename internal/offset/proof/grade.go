package proof

import (
	"cmp"
	"slices"
	"strings"
)

// Level says how certain it is that a translated offset skips no record. Empty, as in files of older releases, means Unverified.
type Level string

// Evidence levels, the strongest first.
const (
	// Proved offsets skip nothing: every record below them is accounted for. They were found by comparing records.
	Proved Level = "proved"
	// Bounded offsets skip nothing either, but are a lower bound: an offset sync, a stored proof or the log start.
	Bounded Level = "bounded"
	// Assumed offsets skip nothing if their Assumptions hold.
	Assumed Level = "assumed"
	// Unverified offsets were supplied or accepted by the operator, or come from an older state file.
	Unverified Level = "unverified"
)

// Grade is the evidence level of a translated offset, with the assumptions it depends on.
type Grade struct {
	Level       Level       `json:"evidenceLevel,omitempty"`
	Assumptions Assumptions `json:"assumptions,omitempty"`
	// AssumedRange reaches from the first to the last target offset whose record is only assumed to be safe to pass
	// over. AssumedOffsets is the number of such offsets in it. Both are zero if the assumptions concern the whole
	// target log below the translated offset.
	AssumedRange   Range `json:"assumedRange,omitzero"`
	AssumedOffsets int64 `json:"assumedOffsets,omitempty"`
	// SampleSpacing is set only in the files of earlier releases, if they checked the order of the target's records by
	// sampling. The samples would have found any out-of-order range of at least this many offsets.
	SampleSpacing int64 `json:"sampleSpacing,omitempty"`
}

// IsAssumedOrUnverified reports whether the offset is assumed or unverified, so that --require-proof refuses it.
func (g Grade) IsAssumedOrUnverified() bool { return g.Level != Proved && g.Level != Bounded }

// WithDefaultLevel returns g with an empty level, as found in files of earlier releases, replaced by Unverified.
func (g Grade) WithDefaultLevel() Grade {
	g.Level = cmp.Or(g.Level, Unverified)
	return g
}

// WithAssumptions returns g downgraded to Assumed, with assumptions that concern the whole target log below the
// translated offset. An unverified grade, or an empty a, changes nothing.
func (g Grade) WithAssumptions(a Assumptions) Grade {
	if a != 0 && g.Level != Unverified && g.Level != "" {
		g.Level, g.Assumptions = Assumed, g.Assumptions|a
		g.AssumedRange, g.AssumedOffsets = Range{}, 0
	}
	return g
}

// Assumptions is a set of conditions under which a translated offset skips no record. They were only sampled, or could not be checked.
type Assumptions uint32

const (
	// The single assumptions. assumptionTexts has, in the same order, the name of each in plans and state files, a
	// sentence that says what is assumed, and one that says what would have to be true for a skip.
	AssumeUniqueRecords Assumptions = 1 << iota
	AssumeInOrder
	AssumeReplicatedOnce
	AssumeSourceNotTruncated
	AssumeSyncsCurrent
	AssumeAllPartitionsRead
	AssumeTargetNotTruncated
	AssumeOnlyReplicas
	AssumeDeletedOriginsConsumed
	AssumeSurplusIsRepeat
	AssumeOlderRecordsNotNeeded
	AssumeOtherProducersNotNeeded
	AssumeTransformed
	AssumeConsumedEarlier
	AssumeCheckpointRight
	AssumeStoredLevelRight
	AssumeEarlierReplicator
	AssumeUnknownProducerIsLater
	AssumeLeftBehindNotNeeded
)

// Suspect has the assumptions that a sign in the logs speaks against.
const Suspect = AssumeEarlierReplicator | AssumeUnknownProducerIsLater

// assumptionTexts is in the order of the constants above.
var assumptionTexts = [...]struct{ name, sentence, skipCondition string }{
	{
		"unique-records",
		"records with equal content and timestamp are the same record",
		"different records have the same content and timestamp",
	},
	{
		"in-order",
		"the replicator preserved record order and is not partway through replicating a range again",
		"the replicator reordered records, or is replicating a range again",
	},
	{
		"replicated-once",
		"records that are identical, or that the source has deleted or compacted away, were replicated only once",
		"identical, deleted or compacted records were replicated twice",
	},
	{
		"not-truncated",
		"the source log was not truncated below the committed offset",
		"the source log was truncated below a committed offset",
	},
	{
		"syncs-current",
		"the offset syncs describe these topics and not earlier ones of the same name",
		"the offset syncs are of an earlier topic of the same name",
	},
	{
		"all-partitions-read",
		"no unconsumed record lies before the ranges that were read in the target's partitions",
		"an unconsumed record lies before the ranges that were read",
	},
	{
		"target-intact",
		"the target has lost no records since the offsets were stored",
		"the target has lost records since the offsets were stored",
	},
	{
		"only-replicas",
		"the target's records that were not compared are replicas of consumed records",
		"a target topic has extra records, as from another producer",
	},
	{
		"origins-deleted",
		"the target has only replicas of consumed records where the source has deleted its own",
		"the target has unconsumed records where the source deleted its own",
	},
	{
		"surplus-repeats",
		"the records that the target has in excess of the source were replicated twice, and not written by other producers",
		"the target's extra records are another producer's, and not repeats",
	},
	{
		"before-replication",
		"the group does not need the records that were on the target before replication began",
		"a group needs records that the target had before replication began",
	},
	{
		"other-producers",
		"the group does not need the records of other producers (--ignore-target-only)",
		"a group needs the records of other producers (--ignore-target-only)",
	},
	{
		"transformed",
		"the records that differ from the source's at the same position were changed by a transform",
		"the records that differ are other records, and not transformed ones",
	},
	{
		"consumed-earlier",
		"the group consumed the records that only the target has, before it left the target or before the source lost them",
		"a group has not consumed the records that only the target has",
	},
	{
		"checkpoint",
		"MirrorMaker 2's own translation is right",
		"a checkpoint is too high, as after a topic was recreated",
	},
	{
		"stored-level",
		"the offset that an earlier release stored without a certificate is right",
		"an offset that an earlier release stored is too high",
	},
	{
		"earlier-replicator",
		"an earlier replicator or setting wrote the batches that do not look like MirrorMaker 2's",
		"another producer wrote the batches that are unlike MirrorMaker 2's",
	},
	{
		"unknown-producer",
		"a producer that has written to the target, and is not MirrorMaker 2, has no record in the unread ranges",
		"another producer of the target has records in the unread ranges",
	},
	{
		"left-behind",
		"the group does not need the records that the failover left behind (--accept pass-left-behind)",
		"a group needs the records that the failover left behind",
	},
}

// Descriptions returns each assumption as a clause that can follow "if".
func (a Assumptions) Descriptions() (out []string) {
	for i, p := range assumptionTexts {
		if a&(1<<i) != 0 {
			out = append(out, p.sentence)
		}
	}
	return out
}

// SkipConditions returns, for each assumption, a clause that can follow "no record is skipped, unless".
func (a Assumptions) SkipConditions() (out []string) {
	for i, p := range assumptionTexts {
		if a&(1<<i) != 0 {
			out = append(out, p.skipCondition)
		}
	}
	return out
}

// MarshalText returns the names of the assumptions, separated by commas, as they are stored in plans and state files.
func (a Assumptions) MarshalText() ([]byte, error) {
	var names []string
	for i, p := range assumptionTexts {
		if a&(1<<i) != 0 {
			names = append(names, p.name)
		}
	}
	return []byte(strings.Join(names, ",")), nil
}

// UnmarshalText parses a comma-separated list of assumptions. It ignores names added by later releases, which is safe because the evidence
// level remains "assumed".
func (a *Assumptions) UnmarshalText(text []byte) error {
	names := strings.Split(string(text), ",")
	*a = 0
	for i, p := range assumptionTexts {
		if slices.Contains(names, p.name) {
			*a |= 1 << i
		}
	}
	return nil
}
