package repair

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func namedBy(class string, settings ...string) snapshot.Fact[snapshot.ConnectorConfigs] {
	c := configs(append(settings, "topics=orders")...)
	c.OrZero().Source[0].Value = class
	return c
}

func TestFixSaysThatItRenamesTopics(t *testing.T) {
	const prefixing, keeping, source = mm2.DefaultPolicyClass, mm2.IdentityPolicyClass, flow.SourceConnectorClass
	const lacksRecords = "A renamed topic lacks the records that were replicated so far. "
	const staleSyncs = "The old offset syncs would make groups skip records there: with this change, stop both connectors, " +
		"and delete mm2-offset-syncs.b.internal on a before they start. "
	renames := func(name string) string {
		return "This fix renames the target topics, such as a.orders to " + name + ", and their consumers have to follow. "
	}
	for _, tc := range []struct{ class, connector, setting, want string }{
		{prefixing, source, mm2.KeyPolicyClass + "=" + keeping, renames("orders") + lacksRecords + staleSyncs},
		{prefixing, source, mm2.KeySeparator + "=_", renames("a_orders") + lacksRecords},
		{prefixing, source, mm2.KeySourceAlias + "=east", renames("east.orders") + newAliasWarning + " "},
		{prefixing, source, mm2.KeyPolicyClass + "=example.Own",
			"This fix may rename the target topics, and their consumers would have to follow. " + lacksRecords + staleSyncs},
		{prefixing, flow.CheckpointConnectorClass, mm2.KeySeparator + "=_", ""},
		{keeping, source, mm2.KeySeparator + "=_", ""},
		{keeping, source, mm2.KeySourceAlias + "=east", newAliasWarning + " "},
		{mm2.StrimziIdentityPolicyClass, source, mm2.KeyPolicyClass + "=" + keeping, ""},
	} {
		f := estate(mm2.ModeConnect, func(_ *snapshot.Snapshot, f *snapshot.Flow) {
			f.RunningConfig, f.SyncsTopic, f.SyncsCluster = namedBy(tc.class), "mm2-offset-syncs.b.internal", "a"
		})
		key, value, _ := strings.Cut(tc.setting, "=")
		if got := try(f, ConfigStep{[]string{tc.connector}, []snapshot.NameValue{{Name: key, Value: value}}}).Text; got != tc.want+"Do it." {
			t.Errorf("%s with %s: %q", tc.setting, tc.class, got)
		}
	}

	f := estate(mm2.ModeDedicated, func(_ *snapshot.Snapshot, f *snapshot.Flow) {
		f.RunningConfig, f.FileConfig = namedBy(prefixing), namedBy(keeping)
		f.SyncsTopic, f.SyncsCluster = "mm2-offset-syncs.b.internal", "a"
	})
	wantFix(t, try(f, RestartStep{source}), renames("orders")+lacksRecords+staleSyncs+"Do it.", "restart")
}
