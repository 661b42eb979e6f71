package lint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// Expectations is the `expect` section of .mm2doctor.yaml: the groups and topics that must be replicated. ActiveCluster is the alias of the
// cluster where consumers run. If it is empty, the expectations apply to every flow.
type Expectations struct {
	Groups, Topics []string
	ActiveCluster  string
}

func (l *linter) checkExpectations(f *flow) {
	want := l.opts.Expect
	if !f.runs() || want.ActiveCluster != "" && f.Source != want.ActiveCluster {
		return
	}
	topics := literalNames(want.Topics)
	if f.HasComponent(conf.SourceConnector) {
		topics = slices.DeleteFunc(topics, func(topic string) bool { return l.checkInternalTopic(f, topic) })
	}
	if f.HasComponent(conf.CheckpointConnector) && l.isValid(f.GroupFilterSettings().Include) && l.isValid(f.GroupFilterSettings().Exclude) {
		filter, err := l.groupFilter(f)
		l.checkFilterAccepts(f, conf.CheckpointConnector, filter, err, literalNames(want.Groups), f.GroupFilterSettings(), "group")
	}
	if f.HasComponent(conf.SourceConnector) && l.isValid(f.TopicFilterSettings(conf.SourceConnector).Include) && l.isValid(f.TopicFilterSettings(conf.SourceConnector).Exclude) {
		filter, err := l.topicFilter(f, conf.SourceConnector)
		l.checkFilterAccepts(f, conf.SourceConnector, filter, err, topics, f.TopicFilterSettings(conf.SourceConnector), "topic")
	}
}

// literalNames returns names without the glob patterns, which cannot be expanded without a cluster.
func literalNames(names []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return strings.ContainsAny(name, "*?") })
}

// checkInternalTopic reports a topic under `expect` that MirrorMaker 2 never replicates, because its name looks internal. It returns false
// if the name is fine, or if the answer depends on the MirrorMaker 2 release and that is unknown.
func (l *linter) checkInternalTopic(f *flow, topic string) bool {
	isInternal := func(v mm2.Version) bool { return f.isInternalTopic(topic, v) }
	sure := isInternal(f.setup.version)
	if !sure && !(f.setup.version.IsZero() && isInternal(lastWithWideInternalNames)) {
		return false
	}
	severity, who, advice := finding.Warning, "MirrorMaker 2", "Use a different topic name."
	if sure {
		severity = finding.Error
	}
	if !isInternal(mm2.V(4, 0, 0)) {
		who, advice = "MirrorMaker 2 up to 3.9", "Use a different topic name, or run MirrorMaker 2 4.0 or later."
	}
	at := f.locate(conf.SourceConnector, f.TopicFilterSettings(conf.SourceConnector).Include, "topics")
	at.key += " (" + topic + ")"
	l.add(draft{slug: slugs.TopicNotReplicated, severity: severity, at: at, flow: f.Name(),
		cause: fmt.Sprintf("Topic %s is expected to be replicated, but %s treats it as an internal topic because of its name, "+
			"regardless of the filters.", topic, who),
		consequence: "It is never replicated.", fixes: f.setup.textOnlyFix("%s", advice)})
	return sure
}

func (l *linter) checkFilterAccepts(f *flow, component conf.Component, filter *mm2.Filter, err error, names []string, lists conf.FilterSettings, what string) {
	if err != nil || filter == nil {
		return
	}
	slug := map[string]finding.Slug{"group": slugs.GroupFilteredOut, "topic": slugs.GroupTopicFilteredOut}[what]
	for _, n := range names {
		d := filter.Decide(n)
		if d.Passes() || d.Verdict == mm2.Unknown {
			continue
		}
		key, by := what+"s", lists.Include
		if d.Verdict == mm2.Excluded {
			key, by = what+"s.exclude", lists.Exclude
		}
		at := f.locate(component, by, key)
		at.key += " (" + n + ")" // make the key unique per group or topic: findings with the same line and key are dropped as duplicates
		setting, fixes := key+" = "+printable(by.Value), f.setup.textOnlyFix("Change %s so that %s is included.", key, n)
		if by.File == "" {
			setting = "the default " + setting
			others := slices.DeleteFunc(mm2.SplitList(by.Value), func(p string) bool { return p == d.Pattern })
			if what == "group" && d.Pattern != "" {
				fixes = f.addSettingFix(component, key, strings.Join(others, ", "))
			}
		}
		l.add(draft{slug: slug, severity: finding.Error, at: at, flow: f.Name(),
			cause:       fmt.Sprintf("The %s %s is expected to be replicated, but %s filters it out.", what, n, setting),
			consequence: "Its offsets are not replicated to the target.",
			fixes:       fixes})
	}
}

// checkActiveSide reports an `expect.activeSide` that is not a known cluster alias, or is not the source of any enabled flow.
func (l *linter) checkActiveSide(s *setup) {
	active := l.opts.Expect.ActiveCluster
	if active == "" || len(s.flows) == 0 {
		return
	}
	if !slices.ContainsFunc(l.setups, func(o *setup) bool { return o.hasAlias(active) }) {
		f := s.flows[0]
		l.add(draft{slug: slugs.UnknownAliasInFlow, severity: finding.Warning, at: f.locate(f.firstConnector(), conf.EffectiveSetting{}, "activeSide"),
			cause:       fmt.Sprintf("`expect` has activeSide: %s, but no cluster in these files has that alias.", printable(active)),
			consequence: "None of the expectations are checked.",
			fixes:       s.textOnlyFix("Use the alias of the cluster where the consumers run, such as %s.", f.Source)})
		return
	}
	var off *flow
	for _, f := range s.flows {
		if f.Source == active && f.runs() {
			return
		}
		if f.Source == active && off == nil {
			off = f
		}
	}
	if off == nil || s.partial[s.file] {
		return
	}
	at := off.at[off.firstConnector()]
	l.add(draft{slug: slugs.FlowNotEnabled, severity: finding.Error, at: at, flow: off.Name(),
		cause: fmt.Sprintf("Consumers are expected to run on %s, but no flow replicates from it, "+
			"so their offsets are not available on any other cluster after a failover.", active),
		consequence: "Nothing is replicated from " + active + ".", fixes: off.addSettingFix(conf.SourceConnector, "enabled", "true")})
}

func (s *setup) hasAlias(alias string) bool {
	return slices.ContainsFunc(s.flows, func(f *flow) bool { return f.Source == alias || f.Target == alias })
}
