package flow

import (
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// checkpointedNames is what the checkpoints show of a replication policy whose naming rule is unknown. The checkpoint
// connector names their topics with that policy.
type checkpointedNames struct {
	kept         map[string]bool // the topics that the source has under the same name
	hasOtherName bool            // one exists only on the target
}

var checkpointedNamesCache Cache[checkpointedNames]

func findCheckpointedNames(f *Flow) checkpointedNames {
	names, checkpoints := checkpointedNames{kept: map[string]bool{}}, f.CheckpointSummary.OrZero().Newest
	var renamesSince int64
	for _, c := range checkpoints {
		isOtherName := f.Src.Topic(c.Topic) == nil && f.Dst.Topic(c.Topic) != nil && !f.IsKafkaOrMM2InternalTopic(c.Topic)
		if isOtherName && (!names.hasOtherName || c.Time < renamesSince) {
			names.hasOtherName, renamesSince = true, c.Time
		}
	}
	for _, c := range checkpoints {
		// A checkpoint from before all those with other names may be left from an earlier policy.
		if f.Src.Topic(c.Topic) != nil && c.Time >= renamesSince {
			names.kept[c.Topic] = true
		}
	}
	return names
}

// TargetNameUnknownReason returns why a topic's name on the target cannot be established, or nil. A custom replication
// policy is taken to keep a name if the checkpoints or the target's topics show that, and no checkpoint speaks against it.
func (f *Flow) TargetNameUnknownReason(topic string) *snapshot.UnknownReason {
	policy := f.EffectiveReplicationPolicy()
	isCustom := policy.Kind == mm2.PolicyUnknown && policy.Class != mm2.IdentityPolicyClass
	if !isCustom || topic == "" {
		return nil
	}
	names := checkpointedNamesCache.PerFlow(f, findCheckpointedNames)
	mayKeepName := len(names.kept) > 0 || !f.Dst.LookupTopic(topic).Absent()
	if names.kept[topic] || mayKeepName && !names.hasOtherName {
		return nil
	}
	return snapshot.Undetermined("nothing shows what the replication policy " + policy.Class + " calls the topics on " + f.Target +
		"; mm2doctor translate --topic-map SOURCE=TARGET checks the offsets under the names that you give")
}
