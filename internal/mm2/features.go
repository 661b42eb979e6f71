package mm2

// RecommendedRelease is the oldest release to which mm2doctor advises upgrading. The last fixes of offset translation
// are already in 3.7.1 (KAFKA-15905), but in dedicated mode 3.7.1 does not pass config.providers to its workers
// (KAFKA-17192).
var RecommendedRelease = V(3, 7, 2)

// A Feature is behavior that MirrorMaker 2 has from a certain release on. The lint rules and the checks on clusters
// share these definitions.
type Feature struct{ Since Version }

var (
	// GroupOffsetSync commits checkpoints on the target (KIP-545).
	GroupOffsetSync = Feature{V(2, 7, 0)}
	// FlowWithoutWorker means that dedicated mode starts no worker for a flow that is disabled and emits no heartbeats (KAFKA-10710).
	FlowWithoutWorker = Feature{V(2, 7, 1)}
	// OffsetSyncsOnTarget is offset-syncs.topic.location (KIP-716).
	OffsetSyncsOnTarget = Feature{V(3, 0, 0)}
	// IdentityPolicy is Kafka's own policy that keeps topic names (KAFKA-9726).
	IdentityPolicy = Feature{V(3, 0, 0)}
	// SeparatorInInternalNames makes the replication policy name MirrorMaker 2's own topics too (KIP-690).
	SeparatorInInternalNames = Feature{V(3, 1, 0)}
	// InternalSeparatorSwitch is replication.policy.internal.topic.separator.enabled. Setting it to false keeps "." in
	// the names of MirrorMaker 2's internal topics, whatever the policy's separator (KIP-949).
	InternalSeparatorSwitch = Feature{V(3, 5, 2)}
	// OffsetSyncsSwitch is emit.offset-syncs.enabled. With it came a validation that rejects a checkpoint connector
	// without offset syncs or checkpoints (KIP-1031).
	OffsetSyncsSwitch = Feature{V(3, 9, 0)}
	// NarrowInternalNames means that a topic is no longer internal just because its name ends in ".internal" or
	// "-internal" (KIP-1074).
	NarrowInternalNames = Feature{V(4, 0, 0)}
	// SourceAliasIsCycle means that the source connector also skips a topic whose name has the alias of its own source
	// (KAFKA-9914). This was read in the source of the 4.4 branch, and not run.
	SourceAliasIsCycle = Feature{V(4, 4, 0)}
	// IdempotentByDefault holds for the producer of the offset syncs (KIP-679, in effect since KAFKA-13598).
	IdempotentByDefault = Feature{V(3, 0, 1)}
	// IdempotenceWithoutACL is a feature of the brokers: before it, such a producer needs IdempotentWrite (KIP-679).
	IdempotenceWithoutACL = Feature{V(2, 8, 0)}
)

// Has reports whether v is known and has the feature.
func (v Version) Has(f Feature) bool { return !v.IsZero() && v.Compare(f.Since) >= 0 }

// Lacks reports whether v is known and predates the feature. An unknown version neither has nor lacks one.
func (v Version) Lacks(f Feature) bool { return !v.IsZero() && v.Compare(f.Since) < 0 }

// AtLeastRecommended returns v, or RecommendedRelease if v is older.
func (v Version) AtLeastRecommended() Version {
	if v.Compare(RecommendedRelease) < 0 {
		return RecommendedRelease
	}
	return v
}
