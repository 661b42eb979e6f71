package collect

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestTargetTopicsHaveTheSourceConnectorsNames(t *testing.T) {
	for _, c := range []struct{ class, separator, want string }{
		{mm2.IdentityPolicyClass, ".", "orders"},
		{mm2.DefaultPolicyClass, "_", "a_orders"},
		{mm2.DefaultPolicyClass, ".", "a.orders"},
		{mm2.DefaultPolicyClass, "${env:SEPARATOR}", "a.orders"},
		{"com.example.Policy", ".", "a.orders"},
	} {
		f := NewFlow(TopicNamingSettings{Source: "a", Target: "b", PolicyClass: mm2.DefaultPolicyClass})
		f.RunningConfig = snapshot.KnownFact(snapshot.ConnectorConfigs{
			Source:     []snapshot.ConfigEntry{{Key: mm2.KeyPolicyClass, Value: c.class}, {Key: mm2.KeySeparator, Value: c.separator}},
			Checkpoint: []snapshot.ConfigEntry{{Key: mm2.KeyPolicyClass, Value: mm2.DefaultPolicyClass}},
		})
		adoptSourceNaming(&f)
		if got := f.ReplicationPolicy(mm2.Version{}).TargetTopicName("a", "orders"); got != c.want || f.CheckpointsTopic != "a.checkpoints.internal" {
			t.Errorf("%+v: %s, with the checkpoints in %s", c, got, f.CheckpointsTopic)
		}
	}
}
