package lint

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/javaregex"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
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
	// renamesOnlyHeartbeats is true if the pattern matches no other target topic of the flow.
	renamesOnlyHeartbeats bool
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
	unlist := f.withoutTransform(p.alias)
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
	if p.renamesOnlyHeartbeats {
		d.cause = fmt.Sprintf("The transform %s (%s) matches none of the listed topics. It can rename only heartbeats topics.", alias, class)
		d.consequence = "The listed topics keep the names that the replication policy gives them."
	} else if p.checkpointTopic != "" {
		d.severity = finding.Warning
		d.cause += fmt.Sprintf(" Checkpoints and synced group offsets still name %s.", p.checkpointTopic)
		d.consequence = "After a failover, a group has no offset on a renamed topic, so auto.offset.reset decides where it starts."
	}
	return d
}

// idleRouter is a RegexRouter that renames none of the flow's target topics.
type idleRouter struct {
	regex     setting
	alias     string
	example   string // a name that the router sees
	keepsName bool   // the replacement is the whole match
}

// wholeName matches a pattern whose first group is the whole topic name.
var wholeName = lazy.MustCompile(`^\^?\(\.[*+]\)\$?$`)

// checkRegexRouter returns the problem of a RegexRouter that does not rename the flow's topics, or nil. It compares the pattern with
// the whole names that the replication policy gives (KIP-66, KIP-382), unless an earlier transform may have changed them.
func checkRegexRouter(typ setting, alias string, mayBeRenamed bool) problem {
	f := typ.flow
	pattern, regex := f.stringSetting(conf.SourceConnector, "transforms."+alias+".regex")
	if strings.TrimPrefix(strings.TrimSpace(typ.Value), "org.apache.kafka.connect.transforms.") != "RegexRouter" || !regex.isGiven() {
		return nil
	}
	compiled, err := javaregex.Compile(pattern)
	if syntax, isRejected := errors.AsType[*javaregex.SyntaxError](err); isRejected {
		return invalidRouter{regex: regex, alias: alias, reason: syntax.Reason}
	}
	replacement, _ := f.StringSetting(conf.SourceConnector, "transforms."+alias+".replacement")
	if replacement == "$1" && wholeName.MatchString(pattern) {
		return idleRouter{regex: regex, alias: alias, keepsName: true}
	}
	prefix, isPolicyKnown := f.Policy().FormatRemoteTopic(f.Source, "")
	if mayBeRenamed || err != nil || !isPolicyKnown || isUnresolved(prefix) || !f.isComplete(conf.SourceConnector) {
		return nil
	}
	if filter := f.topicFilter(conf.SourceConnector); filter.isKnown() {
		if names, isPlain := includedNames(filter.Filter); isPlain && len(names) > 0 {
			mayMatch := func(name string) bool {
				remote, _ := f.Policy().FormatRemoteTopic(f.Source, name)
				matches, isKnown := compiled.MatchWhole(remote)
				return matches || !isKnown
			}
			switch {
			case slices.ContainsFunc(names, mayMatch):
				return nil
			case strings.Contains(pattern, "heartbeats") || mayMatch("heartbeats"): // they are replicated whatever the filter says
				return router{typ: typ, alias: alias, renamesOnlyHeartbeats: true}
			}
			return idleRouter{regex: regex, alias: alias, example: prefix + names[0]}
		}
	}
	if start := literalPrefix(pattern); strings.Contains(pattern, "|") || strings.HasPrefix(prefix, start) || strings.HasPrefix(start, prefix) {
		return nil
	}
	return idleRouter{regex: regex, alias: alias, example: prefix + "TOPIC"}
}

func (p idleRouter) describe() draft {
	f, alias := p.regex.flow, printable(p.alias)
	unlist := f.withoutTransform(p.alias)
	d := draft{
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
	if p.keepsName {
		d.severity = finding.Info
		d.cause = fmt.Sprintf("The transform %s (RegexRouter) renames nothing. It replaces each topic name with the same name.", alias)
	}
	return d
}

// invalidRouter is a RegexRouter whose pattern Java rejects. Connect validates it with the connector's configuration (KIP-66).
type invalidRouter struct {
	regex         setting
	alias, reason string
}

func (p invalidRouter) describe() draft {
	f, alias := p.regex.flow, printable(p.alias)
	return draft{
		slug:        valueWordings[invalidPattern].slug,
		severity:    finding.Error,
		at:          p.regex.location(),
		flow:        f.Name(),
		cause:       fmt.Sprintf("The pattern of the transform %s (RegexRouter) is not a valid Java regular expression: %s.", alias, p.reason),
		consequence: "The source connector cannot run, so nothing is replicated.",
		fixes:       f.setup.textOnlyFix("Remove %s from transforms, or correct the pattern. Checkpoints do not follow a router that matches.", alias),
	}
}
