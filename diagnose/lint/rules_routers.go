package lint

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// router is a transform of the source connector that changes a record's topic. Connect applies it after the
// ReplicationPolicy (KIP-66, KIP-382), and MirrorCheckpointTask names topics by the policy alone.
type router struct {
	typ   setting
	alias string
	// checkpointTopic is the name that checkpoints give to a source topic called TOPIC. It is empty if there are no
	// checkpoints, or if a custom or separate policy may give them the router's names.
	checkpointTopic string
}

func newRouter(typ setting, alias string) router {
	f, p := typ.flow, router{typ: typ, alias: alias}
	hasCheckpoints := f.HasComponent(conf.CheckpointConnector) && !f.emitCheckpoints().isOff()
	sourcePolicy, _ := f.StringSetting(conf.SourceConnector, mm2.KeyPolicyClass)
	checkpointPolicy, _ := f.StringSetting(conf.CheckpointConnector, mm2.KeyPolicyClass)
	if name, isKnown := f.Policy().FormatRemoteTopic(f.Source, "TOPIC"); isKnown && hasCheckpoints && sourcePolicy == checkpointPolicy {
		p.checkpointTopic = name
	}
	return p
}

func (p router) describe() draft {
	f, alias, class := p.typ.flow, printable(p.alias), printable(shortName(strings.TrimSpace(p.typ.Value)))
	unlist := f.setting(conf.SourceConnector, mm2.KeyTransforms).withoutElements(func(a string) bool { return a == p.alias })
	d := draft{
		slug:        slugs.RecordsRerouted,
		severity:    finding.Info,
		at:          p.typ.location(),
		flow:        f.Name(),
		cause:       fmt.Sprintf("The transform %s (%s) sends records to other topics than the replication policy names.", alias, class),
		consequence: "Group offsets reach a renamed topic only if a checkpoint connector's policy gives it the same name.",
		fixes: f.setup.fixBy(unlist, "If groups must resume on %s, remove %s from transforms, and choose the names with "+
			"replication.policy.class on all connectors. Records that were already replicated stay in the renamed topics.", f.Target, alias),
	}
	if p.checkpointTopic != "" {
		d.severity = finding.Warning
		d.cause += fmt.Sprintf(" Checkpoints and synced group offsets still name %s.", p.checkpointTopic)
		d.consequence = "After a failover, a group has no offset on a renamed topic, so auto.offset.reset decides where it starts."
	}
	return d
}
