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

func (l *linter) checkTopicNaming(f *flow) {
	if !f.runs() {
		return
	}
	for _, component := range []conf.Component{conf.SourceConnector, conf.CheckpointConnector} {
		if !f.HasComponent(component) {
			continue
		}
		for _, key := range []string{"source.cluster.alias", "target.cluster.alias"} {
			l.checkAlias(f, component, key)
		}
		l.checkSeparator(f, component)
		l.checkSeparatorInAlias(f, component)
		l.checkPolicy(f, component)
	}
}

func (l *linter) checkAlias(f *flow, component conf.Component, key string) {
	v, e, ok := l.stringValue(f, component, key)
	if !ok || e.IsDefault() || f.setup.mode == mm2.ModeStrimzi {
		return
	}
	at := f.locate(component, e, key)
	want := f.Source
	if key == "target.cluster.alias" {
		want = f.Target
	}
	switch {
	case v == "":
		l.add(draft{slug: slugs.BlankAlias, severity: finding.Warning, at: at, flow: f.Name(),
			cause: key + " is empty. The alias is part of the names of the offset-syncs and checkpoints topics, " +
				"so those names collide. It is also used to prevent replication loops.",
			consequence: "Flows share internal topics, and tools that look them up by name cannot find them.",
			fixes:       f.setup.textOnlyFix("Remove the line. %s", f.setup.keepNamesAdvice())})
	case f.setup.mode == mm2.ModeDedicated && v != want:
		l.add(draft{slug: slugs.AliasOverride, severity: finding.Error, at: at, flow: f.Name(),
			cause:       fmt.Sprintf("%s = %s overrides the alias %s that flow %s has in clusters, and topics are named after it.", key, v, want, f.Name()),
			consequence: "The target topics, offset-syncs topics and checkpoints topics of several flows get the same names.",
			fixes:       f.setup.textOnlyFix("Remove the line: connect-mirror-maker sets the aliases.")})
	}
}

// checkSeparatorInAlias reports an alias that DefaultReplicationPolicy cannot find in a topic name again, because it cuts the name at the
// first separator. It matters only if something replicates back, which another file may configure.
func (l *linter) checkSeparatorInAlias(f *flow, component conf.Component) {
	separator, e, ok := l.stringValue(f, component, "replication.policy.separator")
	if !ok || component != conf.SourceConnector || separator == "" || !strings.Contains(f.Source, separator) || isUnresolved(f.Source) || l.keepsNames(f, component) {
		return
	}
	severity := finding.Info
	if !e.IsDefault() || len(l.reverseFlows(f)) > 0 {
		severity = finding.Warning
	}
	l.add(draft{slug: slugs.SeparatorInAlias, severity: severity, at: f.locate(component, e, "replication.policy.separator"), flow: f.Name(),
		cause:       fmt.Sprintf("The alias %s contains the separator %q, so MirrorMaker 2 cannot tell from a topic's name that it came from there.", printable(f.Source), separator),
		consequence: "A flow in the opposite direction replicates such topics back, heartbeats whatever the filters say, and their names grow without end.",
		fixes:       f.setup.textOnlyFix("Use aliases without that character, and the same alias for a cluster in every configuration. This renames the target topics.")})
}

func (l *linter) checkSeparator(f *flow, component conf.Component) {
	v, e, ok := l.stringValue(f, component, "replication.policy.separator")
	if !ok || e.IsDefault() || v != "" {
		return
	}
	at := f.locate(component, e, "replication.policy.separator")
	inner := " From 3.1 on, internal topic names also lose their separators (mm2-offset-syncs" + f.Target +
		"internal)."
	if l.keepsNames(f, component) {
		if f.setup.atLeast(3, 1, 0) && f.separatorInInternalTopics(component) {
			l.add(draft{slug: slugs.BlankSeparator, severity: finding.Warning, at: at, flow: f.Name(),
				cause: "replication.policy.separator is empty. A policy that keeps topic names does not need it." +
					inner, consequence: "The internal topic names change, and tools cannot find them.",
				fixes: f.setup.textOnlyFix("Remove the line.")})
		}
		return
	}
	text := "replication.policy.separator is empty: target topic names join the alias and the topic with nothing in between, " +
		"so MirrorMaker 2 cannot tell the alias from the topic name or detect replication loops."
	if f.setup.atLeast(3, 1, 0) && f.separatorInInternalTopics(component) {
		text += inner
	}
	l.add(draft{slug: slugs.BlankSeparator, severity: finding.Warning, at: at, flow: f.Name(), cause: text,
		consequence: "The internal topic names change, and tools cannot find them.",
		fixes:       f.setup.textOnlyFix("Remove the line. %s", f.setup.keepNamesAdvice())})
}

// keepNamesAdvice returns advice on keeping source topic names on the target, which is the usual aim of an empty alias or separator.
func (s *setup) keepNamesAdvice() string {
	if !s.atLeast(3, 0, 0) {
		return "Kafka includes a policy that keeps topic names from 3.0 on."
	}
	return "To keep topic names, use replication.policy.class = " + mm2.IdentityPolicyClass + "."
}

func (l *linter) keepsNames(f *flow, component conf.Component) bool {
	class, _, _ := l.stringValue(f, component, "replication.policy.class")
	return class == mm2.IdentityPolicyClass || class == mm2.StrimziIdentityPolicyClass ||
		class == mm2.AWSIdentityPolicyClass
}

// separatorInInternalTopics reports whether the separator also applies to internal topic names (since 3.1.0; KIP-949 allows disabling that).
func (f *flow) separatorInInternalTopics(component conf.Component) bool {
	on, _, err := f.BoolSetting(component, "replication.policy.internal.topic.separator.enabled")
	return err != nil || on || !f.setup.atLeast(3, 5, 2)
}

func (l *linter) checkPolicy(f *flow, component conf.Component) {
	v, e, ok := l.stringValue(f, component, "replication.policy.class")
	if !ok || e.IsDefault() {
		return
	}
	at := f.locate(component, e, "replication.policy.class")
	switch v {
	case mm2.DefaultPolicyClass, mm2.IdentityPolicyClass:
	case mm2.AWSIdentityPolicyClass:
		if f.setup.atLeast(3, 0, 0) {
			l.add(draft{slug: slugs.LegacyPolicyClass, severity: finding.Info, at: at, flow: f.Name(),
				cause: v + " is an AWS sample that predates Kafka's own policy for keeping topic names; " +
					"its jar must be installed with MirrorMaker 2 wherever the connectors run.",
				consequence: "Without the jar the connectors fail.", fixes: f.setup.changeValueFix(at, mm2.IdentityPolicyClass)})
		}
	case mm2.StrimziIdentityPolicyClass:
		if f.setup.atLeast(3, 0, 0) {
			l.add(draft{slug: slugs.LegacyPolicyClass, severity: finding.Warning, at: at, flow: f.Name(),
				cause:       v + " predates Kafka's own identity policy; Strimzi images from 0.46 on no longer include the class.",
				consequence: "After an upgrade the connectors fail.", fixes: f.setup.changeValueFix(at, mm2.IdentityPolicyClass)})
		}
	default:
		if strings.HasPrefix(v, "org.apache.kafka.") {
			return
		}
		l.add(draft{slug: slugs.CustomPolicy, severity: finding.Info, at: at, flow: f.Name(),
			cause: v + " is not a Kafka class, so how it names topics is unknown. Every connector, " +
				"and every tool that translates offsets, needs the same class.",
			fixes: f.setup.textOnlyFix("Use the same class for the source and checkpoint connectors.")})
	}
}

// checkSameAlias reports a flow whose source and target have the same alias. Dedicated mode never creates such a flow.
func (l *linter) checkSameAlias(f *flow) {
	if f.setup.mode == mm2.ModeDedicated || f.Source != f.Target || f.Source == "" || isUnresolved(f.Source) {
		return
	}
	at := f.at[f.firstConnector()]
	l.add(draft{slug: slugs.UnknownAliasInFlow, severity: finding.Error, at: at, flow: f.Name(),
		cause:       fmt.Sprintf("%s is both source and target; a flow needs two clusters.", f.Source),
		consequence: "Nothing is replicated between clusters.",
		fixes:       f.setup.textOnlyFix("Set the source to the alias of the other cluster.")})
}

// checkSameAddress reports a flow whose source and target have the same bootstrap servers, typically a copy-and-paste mistake.
func (l *linter) checkSameAddress(f *flow) {
	a, b := f.setup.cluster(f.Source), f.setup.cluster(f.Target)
	list := func(c conf.Cluster) string {
		return strings.Join(slices.Sorted(slices.Values(mm2.SplitList(c.Bootstrap.Value))), ",")
	}
	if !f.runs() || f.Source == f.Target || list(a) == "" || list(a) != list(b) || isUnresolved(a.Bootstrap.Value) {
		return
	}
	later := b
	if a.Bootstrap.Line > b.Bootstrap.Line {
		later = a
	}
	at := location{later.Bootstrap.File, later.Bootstrap.Line, later.Bootstrap.Column, later.Bootstrap.OriginalKey}
	if f.setup.mode == mm2.ModeStrimzi {
		at = l.clusterLocation(f.setup, later)
	}
	l.add(draft{slug: slugs.MalformedValue, severity: finding.Warning, at: at,
		cause: fmt.Sprintf("%s and %s have the same address, %s.", f.Source, f.Target,
			printable(later.Bootstrap.Value)),
		consequence: "MirrorMaker 2 replicates one cluster into itself, so there is no cluster to fail over to.",
		fixes:       f.setup.textOnlyFix("Use the address of the other cluster, or of %s.", later.Alias)})
}

// sharedSetting is a setting that must be equal on the source and checkpoint connectors. MirrorMaker 2 itself does not check that.
type sharedSetting struct {
	key                string
	slug               finding.Slug
	cause, consequence string
	since              mm2.Version
}

var sharedSettings = []sharedSetting{
	{"offset-syncs.topic.location", slugs.LocationMismatch,
		"the source connector writes offset syncs to the %s cluster, but the checkpoint connector reads them from the %s cluster",
		"No offsets are translated.", mm2.V(3, 0, 0)},
	{"replication.policy.class", slugs.PolicyMismatch,
		"the source connector names topics with %s, but the checkpoint connector uses %s",
		"Checkpoints refer to topics that do not exist on the target, and no offsets are committed.", mm2.V(2, 4, 0)},
	{"replication.policy.separator", slugs.SeparatorMismatch,
		"the source connector puts %s between alias and topic, but the checkpoint connector uses %s",
		"Checkpoints refer to topics that do not exist on the target; from 3.1 on, the two connectors also use different internal topics.",
		mm2.V(2, 4, 0)},
	{"replication.policy.internal.topic.separator.enabled", slugs.SeparatorMismatch,
		"the separator in internal topic names is set to %s for the source connector, but %s for the checkpoint connector",
		"The two connectors use different offset-syncs topics.", mm2.V(3, 5, 2)},
}

func (l *linter) checkConnectorsAgree(f *flow) {
	twoConfigurations := f.HasComponent(conf.SourceConnector) && f.HasComponent(conf.CheckpointConnector) && f.setup.mode != mm2.ModeDedicated
	if f.Source == f.Target || !twoConfigurations { // another rule reports a source alias that equals the target alias
		return
	}
	for _, x := range sharedSettings {
		if f.setup.atLeast(x.since.Major, x.since.Minor, x.since.Patch) {
			l.checkSharedSetting(f, x)
		}
	}
}

func (l *linter) checkSharedSetting(f *flow, x sharedSetting) {
	a, ea, ok1 := l.stringValue(f, conf.SourceConnector, x.key)
	b, eb, ok2 := l.stringValue(f, conf.CheckpointConnector, x.key)
	same := a == b || strings.EqualFold(a, b) && strings.HasSuffix(x.key, ".enabled")
	mayBeSetLater := ea.IsDefault() && !f.isComplete(conf.SourceConnector) || eb.IsDefault() && !f.isComplete(conf.CheckpointConnector)
	if !ok1 || !ok2 || same || mayBeSetLater {
		return
	}
	at, also := f.locate(conf.CheckpointConnector, eb, x.key), f.locate(conf.SourceConnector, ea, x.key)
	if eb.IsDefault() {
		at, also = also, at
	}
	because, consequence := fmt.Sprintf(x.cause, shortName(a), shortName(b)), x.consequence
	if x.key == "replication.policy.separator" && (l.keepsNames(f, conf.SourceConnector) || l.keepsNames(f, conf.CheckpointConnector)) {
		if !f.setup.atLeast(3, 1, 0) || !f.separatorInInternalTopics(conf.SourceConnector) && !f.separatorInInternalTopics(conf.CheckpointConnector) {
			return // different separators are harmless here: neither replicated nor internal topic names contain the separator
		}
		because = fmt.Sprintf("the source connector uses %s as the separator in internal topic names, but the checkpoint connector uses %s", shortName(a), shortName(b))
		consequence = "The two connectors use different offset-syncs topics, so no offsets are translated."
	}
	l.add(draft{slug: x.slug, severity: finding.Error, at: at, flow: f.Name(),
		cause:       sentence(because + "; each reads its own configuration, and nothing checks that they match."),
		consequence: consequence, fixes: f.reconcileFix(x.key, a, b, ea.IsDefault(), eb.IsDefault()), otherLocations: []location{also}})
}

// reconcileFix returns a fix that gives the source connector (value a) and the checkpoint connector (value b) the same value for key. It
// prefers the source connector's value, because that value determined the names of the existing target topics.
func (f *flow) reconcileFix(key, a, b string, aByDefault, bByDefault bool) []finding.Fix {
	namesTopics := key == "replication.policy.class" || key == "replication.policy.separator"
	switch {
	case key == "replication.policy.separator" && a == "":
		return f.setup.textOnlyFix("Remove %s from the %s.", key, conf.SourceConnector)
	case key == "replication.policy.separator" && b == "":
		return f.setup.textOnlyFix("Remove %s from the %s.", key, conf.CheckpointConnector)
	case bByDefault:
		return f.addSettingFix(conf.CheckpointConnector, key, a)
	case !aByDefault:
		e, _ := f.SettingOrDefault(conf.CheckpointConnector, key)
		return f.setup.changeValueFix(f.locate(conf.CheckpointConnector, e, key), a)
	case namesTopics:
		return f.setup.textOnlyFix("Remove %s from the %s. Only if the topics on %s are already named using %s, set it on the %s instead.",
			key, conf.CheckpointConnector, f.Target, shortName(b), conf.SourceConnector)
	}
	return f.addSettingFix(conf.SourceConnector, key, b)
}

func shortName(v string) string {
	if v == "" {
		return "nothing"
	}
	return v[strings.LastIndexByte(v, '.')+1:] + map[bool]string{true: v}[strings.HasSuffix(v, ".")]
}

func (l *linter) checkTopicFiltersAgree(f *flow) {
	if !f.HasComponent(conf.SourceConnector) || !f.HasComponent(conf.CheckpointConnector) || f.setup.mode == mm2.ModeDedicated {
		return
	}
	for _, key := range []string{"topics", "topics.exclude"} {
		pick := func(component conf.Component) (conf.EffectiveSetting, bool) {
			lists := f.TopicFilterSettings(component)
			if key == "topics" {
				return lists.Include, l.isValid(lists.Include)
			}
			return lists.Exclude, l.isValid(lists.Exclude)
		}
		a, ok1 := pick(conf.SourceConnector)
		b, ok2 := pick(conf.CheckpointConnector)
		mayBeSetLater := a.IsDefault() && !f.isComplete(conf.SourceConnector) || b.IsDefault() && !f.isComplete(conf.CheckpointConnector)
		if !ok1 || !ok2 || sameList(a.Value, b.Value) || mayBeSetLater {
			continue
		}
		at, component := f.locate(conf.SourceConnector, a, key), conf.CheckpointConnector
		text := fmt.Sprintf("The source connector has %s = %s, but the checkpoint connector has %s.",
			key, printable(a.Value), printable(b.Value))
		other := f.locate(component, b, key)
		if other.file != at.file || !b.IsDefault() {
			at, other = other, at
		}
		at.key = key
		sev, consequence := finding.Info, ""
		if topic := l.topicWithoutCheckpoints(f); topic != "" && key == "topics" {
			sev, consequence = finding.Warning, "Topics such as "+topic+
				" are replicated but get no checkpoints, so after a failover their groups start without committed offsets."
		}
		l.add(draft{slug: slugs.FilterNotShared, severity: sev, at: at, flow: f.Name(), consequence: consequence,
			cause: text + " Each connector applies its own filter: checkpoints are emitted only for topics that the checkpoint " +
				"connector includes and the source connector replicates.",
			fixes: f.addSettingFix(conf.CheckpointConnector, key, a.Value), otherLocations: []location{other}})
	}
}

// exampleName turns a simple pattern into a name that it probably matches.
var exampleName = strings.NewReplacer(`\.`, ".", "[.]", ".", `\-`, "-", ".*", "example", ".+", "example", `\d+`, "1", "[0-9]+", "1", "^", "", "$", "")

// topicWithoutCheckpoints returns a topic name that the source connector replicates but the checkpoint connector excludes, or "".
func (l *linter) topicWithoutCheckpoints(f *flow) string {
	mirrored, err1 := l.topicFilter(f, conf.SourceConnector)
	checked, err2 := l.topicFilter(f, conf.CheckpointConnector)
	if err1 != nil || err2 != nil || mirrored == nil || checked == nil {
		return ""
	}
	for _, p := range mirrored.IncludePatterns() {
		for part := range strings.SplitSeq(p, "|") {
			for _, name := range []string{literalPrefix(part), exampleName.Replace(part)} {
				verdict := checked.Decide(name).Verdict
				if topicName.MatchString(name) && verdict != mm2.Included && verdict != mm2.Unknown && mirrored.Decide(name).Passes() {
					return name
				}
			}
		}
	}
	return ""
}

func sameList(a, b string) bool {
	x, y := mm2.SplitList(strings.ReplaceAll(a, "|", ",")), mm2.SplitList(strings.ReplaceAll(b, "|", ","))
	slices.Sort(x)
	slices.Sort(y)
	return slices.Equal(x, y)
}

func (l *linter) checkAliasesAgree(s *setup) {
	var source, check *flow
	for _, f := range s.flows {
		if f.HasComponent(conf.SourceConnector) && f.HasComponent(conf.CheckpointConnector) {
			return
		}
		if f.HasComponent(conf.SourceConnector) {
			if source != nil {
				return
			}
			source = f
		}
		if f.HasComponent(conf.CheckpointConnector) {
			if check != nil {
				return
			}
			check = f
		}
	}
	if source == nil || check == nil {
		return
	}
	for _, side := range []string{"source.cluster.", "target.cluster."} {
		a, _ := source.StringSetting(conf.SourceConnector, side+"bootstrap.servers")
		b, _ := check.StringSetting(conf.CheckpointConnector, side+"bootstrap.servers")
		if a == "" || a != b || isUnresolved(a) {
			return // the connectors may link different clusters, in which case different aliases are no mistake
		}
	}
	for _, key := range []string{"source.cluster.alias", "target.cluster.alias"} {
		a, _, ok1 := l.stringValue(source, conf.SourceConnector, key)
		b, e, ok2 := l.stringValue(check, conf.CheckpointConnector, key)
		if ok1 && ok2 && a != b {
			at := check.locate(conf.CheckpointConnector, e, key)
			l.add(draft{slug: slugs.AliasMismatch, severity: finding.Error, at: at,
				cause: fmt.Sprintf("The source connector has %s = %s, but the checkpoint connector has %s for the same clusters, "+
					"so they use different internal topics.", key, displayValue(a), displayValue(b)),
				consequence: "No offsets are translated.", fixes: check.addSettingFix(conf.CheckpointConnector, key, a)})
		}
	}
}
