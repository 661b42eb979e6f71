package collect

import (
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/resources"
)

// adoptSourceNaming gives a flow the source connector's policy if its connectors name target topics differently. A flow starts with
// the checkpoint connector's, which names the internal topics. But the source connector creates the topics that groups consume.
func adoptSourceNaming(f *snapshot.Flow) {
	configs := f.RunningConfig.ValueOr(f.FileConfig.OrZero())
	class, separator := resources.Setting(configs.Source, mm2.KeyPolicyClass), resources.Setting(configs.Source, mm2.KeySeparator)
	if class.Value == "" || separator.Value == "" || len(configs.Checkpoint) == 0 {
		return
	}
	adopted := snapshot.Flow{Source: f.Source, Policy: f.Policy}
	adopted.Policy.Class, adopted.Policy.Separator = class.Value, separator.Value
	name, hasName := adopted.ReplicationPolicy(mm2.Version{}).FormatRemoteTopic(f.Source, "topic")
	before, hadName := f.ReplicationPolicy(mm2.Version{}).FormatRemoteTopic(f.Source, "topic")
	if hasName && hadName && name != before {
		f.Policy = adopted.Policy
	}
}
