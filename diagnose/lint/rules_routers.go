package lint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/javaregex"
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

// idleRouter is a RegexRouter whose pattern matches none of the flow's target topics.
type idleRouter struct {
	regex   setting
	alias   string
	example string // a name that the router sees
}

// findIdleRouter compares a RegexRouter's pattern with the whole names that the replication policy gives (KIP-66, KIP-382).
func findIdleRouter(typ setting, alias string) (idleRouter, bool) {
	f := typ.flow
	if strings.TrimPrefix(strings.TrimSpace(typ.Value), "org.apache.kafka.connect.transforms.") != "RegexRouter" {
		return idleRouter{}, false
	}
	pattern, regex := f.stringSetting(conf.SourceConnector, "transforms."+alias+".regex")
	compiled, err := javaregex.Compile(pattern)
	prefix, isPolicyKnown := f.Policy().FormatRemoteTopic(f.Source, "")
	if !regex.isGiven() || err != nil || !isPolicyKnown || isUnresolved(prefix) || !f.isComplete(conf.SourceConnector) {
		return idleRouter{}, false
	}
	p := idleRouter{regex: regex, alias: alias, example: prefix + "TOPIC"}
	if filter := f.topicFilter(conf.SourceConnector); filter.isKnown() {
		if names, isPlain := includedNames(filter.Filter); isPlain && len(names) > 0 {
			p.example = prefix + names[0]
			mayMatch := func(name string) bool {
				remote, _ := f.Policy().FormatRemoteTopic(f.Source, name)
				matches, isKnown := compiled.MatchWhole(remote)
				return matches || !isKnown
			}
			// The source connector replicates heartbeats whatever its filter says.
			return p, !slices.ContainsFunc(names, mayMatch) && !strings.Contains(pattern, "heartbeats") && !mayMatch("heartbeats")
		}
	}
	start := literalPrefix(pattern)
	return p, !strings.Contains(pattern, "|") && !strings.HasPrefix(prefix, start) && !strings.HasPrefix(start, prefix)
}

func (p idleRouter) describe() draft {
	f, alias := p.regex.flow, printable(p.alias)
	unlist := f.setting(conf.SourceConnector, mm2.KeyTransforms).withoutElements(func(a string) bool { return a == p.alias })
	return draft{
		slug:     slugs.NoEffectKey,
		severity: finding.Warning,
		at:       p.regex.location(),
		flow:     f.Name(),
		cause: fmt.Sprintf("The transform %s (RegexRouter) renames nothing. Its pattern %s must match the whole name of a target topic, "+
			"such as %s, and matches none.", alias, printable(p.regex.Value), printable(p.example)),
		consequence: "Records go to the topics that the replication policy names.",
		fixes: f.setup.fixBy(unlist, "Remove %s from transforms. To get other names, use replication.policy.class on all connectors: "+
			"checkpoints do not follow a router that matches.", alias),
	}
}
