package lint

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

// aspect is something about a flow of whose change a fix warns, and which check --fix leaves to the user.
type aspect int

const (
	runningConnectors aspect = iota
	sourceOffsets
	sourceAlias
	clusterAddresses
	topicNaming
	sourcePolicy // the part of topicNaming that leaves the offset-syncs topic its name
	workerState
	offsetSyncs
	replicatedTopics
	syncedGroups
	syncedMetadata
)

// settingsOfAspect lists the settings that decide each aspect. Connect stores source offsets under the
// connector's name and the source alias, so these two count as much as the topic that holds the offsets.
var settingsOfAspect = [...][]string{
	runningConnectors: {"connector.class"},
	sourceOffsets:     {"offset.storage.topic", "offsets.storage.topic", "name"},
	sourceAlias:       {"source.cluster.alias"},
	clusterAddresses:  {"bootstrap.servers", "source.cluster.bootstrap.servers", "target.cluster.bootstrap.servers"},
	topicNaming: {
		"replication.policy.class", "replication.policy.separator",
		"replication.policy.internal.topic.separator.enabled", "target.cluster.alias",
	},
	sourcePolicy: {"replication.policy.class"},
	workerState:  {"group.id", "config.storage.topic", "status.storage.topic"},
	offsetSyncs:  {"offset-syncs.topic.location"},
	replicatedTopics: {
		"topics", "topics.exclude", "topic.filter.class", "refresh.topics.enabled", "heartbeats.replication.enabled",
		"transforms",
	},
	syncedGroups: {
		"groups", "groups.exclude", "group.filter.class", "refresh.groups.enabled", "sync.group.offsets.enabled",
		"emit.checkpoints.enabled", "emit.offset-syncs.enabled",
	},
	syncedMetadata: {
		"sync.topic.acls.enabled", "sync.topic.configs.enabled", "config.properties.exclude",
		"config.property.filter.class",
	},
}

// behavior holds the effective settings of a file that decide where its flows keep their state and what they replicate.
type behavior struct {
	values map[settingID]string
	// compared has the lines that give one of these settings to a flow, whether or not the flow runs.
	compared map[location]bool
	// hasWrittenKeys is true if keys are taken as they are written, because flows are missing or incomplete.
	hasWrittenKeys bool
}

type settingID struct {
	owner     string // a flow, or a configuration whose flows are unknown
	component conf.Component
	aspect    aspect
	key       string
}

// locatesState reports whether the setting decides where records, stored offsets or offset syncs are. The checkpoint
// and heartbeat connectors only follow the source connector in that.
func (id settingID) locatesState() bool {
	isOfState := slices.Contains([]aspect{sourceOffsets, sourceAlias, clusterAddresses, topicNaming, sourcePolicy, workerState, offsetSyncs}, id.aspect)
	return isOfState && id.component&(conf.CheckpointConnector|conf.HeartbeatConnector) == 0
}

// keepsFlows reports whether the flows of an edited file keep their state where it is, and replicate the same.
func keepsFlows(original loader.File, edited []byte, o Options) bool {
	for _, release := range releasesToTry(o.Version) {
		before := loader.Load([]loader.File{original}, release).Items
		after := loader.Load([]loader.File{original.WithText(edited)}, release).Items
		if !behaviorOf(before, release).changesHarmlesslyTo(behaviorOf(after, release)) {
			return false
		}
		if slices.ContainsFunc(before, declaresVersion) {
			break
		}
	}
	return true
}

func declaresVersion(item loader.Item) bool {
	resource, ok := item.(loader.Strimzi)
	return ok && resource.Deployment != nil && !resource.Deployment.Version.IsZero()
}

func behaviorOf(items []loader.Item, version mm2.Version) behavior {
	b := behavior{values: map[settingID]string{}, compared: map[location]bool{}}
	count := 0 // the position of a configuration in the file tells apart flows with the same name
	for _, item := range items {
		switch item := item.(type) {
		case loader.Dedicated:
			count++
			if owner := fmt.Sprint(count); !b.addFlows(owner, item.Deployment, mayBeEnabled) || item.IsPartial {
				b.hasWrittenKeys = true
				for _, e := range item.Properties.EffectiveEntries() {
					b.addWritten(owner, e.Key, e.Value)
				}
			}
		case loader.Strimzi:
			count++
			if owner := fmt.Sprint(count); !b.addFlows(owner, item.Deployment, anyFlow) {
				b.hasWrittenKeys = true
				item.Resource.Walk(func(path []string, f confdoc.Field) {
					b.addWritten(owner+strings.Join(path, "."), f.Key, f.Value.ScalarText())
				})
			}
		case loader.Connector:
			count++
			b.addFlows(fmt.Sprint(count), conf.ResolveConnectors([]conf.Connector{item.Connector}, version), anyFlow)
		}
	}
	return b
}

func anyFlow(*conf.Flow) bool { return true }

// mayBeEnabled is also true if the value of "enabled" is a placeholder or is malformed.
func mayBeEnabled(f *conf.Flow) bool {
	value, e := f.StringSetting(conf.SourceConnector, "enabled")
	return f.Enabled || !e.IsDefault() && !strings.EqualFold(value, "false")
}

// addFlows adds the flows that may run, and reports whether there are any.
func (b behavior) addFlows(owner string, d *conf.Deployment, mayRun func(*conf.Flow) bool) (hasFlows bool) {
	if d == nil {
		return false
	}
	components := []conf.Component{conf.SourceConnector, conf.CheckpointConnector, conf.HeartbeatConnector, conf.Worker}
	for i, f := range d.Flows {
		hasFlows = hasFlows || mayRun(f)
		for _, component := range components {
			// A disabled flow can still have a worker that emits heartbeats.
			emitsHeartbeats := f.HasHerder && component&(conf.HeartbeatConnector|conf.Worker) != 0
			target := b
			if !mayRun(f) && !emitsHeartbeats {
				target.values = map[settingID]string{} // its settings have no effect
			}
			if f.HasComponent(component) {
				target.addComponent(fmt.Sprint(owner, " ", i), f, component, d.Version)
			}
		}
	}
	return hasFlows
}

func (b behavior) addComponent(owner string, f *conf.Flow, component conf.Component, version mm2.Version) {
	requested, _ := f.RequestedState(component)
	isSwitchedOn, _, _ := f.BoolSetting(component, "enabled") // on Connect, f.Enabled does not show this
	state := fmt.Sprint(f.Enabled, isSwitchedOn, strings.ToLower(cmp.Or(requested.Value, "running")))
	b.values[settingID{owner, component, runningConnectors, ""}] = state
	if enabled, isSet := f.ExplicitSetting(component, "enabled"); isSet {
		b.compared[settingLocation(enabled).withKey("")] = true
	}
	for a, keys := range settingsOfAspect {
		if aspect(a) == sourcePolicy && component != conf.SourceConnector {
			continue
		}
		for _, key := range keys {
			k, isMM2Key := conf.LookupMM2Key(key)
			if isMM2Key && (k.ReadBy&component == 0 || k.FormerName == "" && !k.IsSupportedIn(version)) {
				continue
			}
			e, _ := f.SettingOrDefault(component, key)
			old, hasOldName := f.ExplicitSetting(component, k.FormerName)
			readsOldName := !version.IsZero() && conf.IsKeySupported(k.FormerName, version)
			if hasOldName && readsOldName && (e.IsDefault() || !k.IsSupportedIn(version)) {
				e = old
			}
			if key == mm2.KeyPolicyClass && namesLikeIdentityPolicy(f, component) {
				e.Value = mm2.IdentityPolicyClass
			}
			b.values[settingID{owner, component, aspect(a), key}] = normalizeValue(key, e.Value)
			b.compared[settingLocation(e).withKey("")] = true
		}
	}
}

// namesLikeIdentityPolicy is true for the identity policies of AWS and Strimzi, unless a separator is set, which only
// Kafka's own puts into the names of internal topics.
func namesLikeIdentityPolicy(f *conf.Flow, component conf.Component) bool {
	class, _ := f.StringSetting(component, mm2.KeyPolicyClass)
	separator, _ := f.StringSetting(component, mm2.KeySeparator)
	return separator == mm2.DefaultSeparator && (class == mm2.AWSIdentityPolicyClass || class == mm2.StrimziIdentityPolicyClass)
}

// addWritten adds a key as it is written, if it ends like a setting that matters. That is the best evidence if the
// flows cannot be resolved, as in a template or an overlay.
func (b behavior) addWritten(owner, written, value string) {
	a, key, ok := aspectOfWritten(written)
	if !ok {
		return
	}
	if key != "enabled" { // connect-mirror-maker does not trim that value
		value = normalizeValue(key, value)
	}
	b.values[settingID{owner: owner, aspect: a, key: written}] = value
}

// aspectOfWritten returns the setting with which a key ends, and the aspect that it decides.
func aspectOfWritten(written string) (_ aspect, key string, ok bool) {
	for a, keys := range settingsOfAspect {
		for _, key := range keys {
			k, _ := conf.LookupMM2Key(key)
			if isWrittenAs(written, key) || k.FormerName != "" && isWrittenAs(written, k.FormerName) {
				return aspect(a), key, true
			}
		}
	}
	_, afterArrow, _ := strings.Cut(written, "->")
	_, key, _ = strings.Cut(afterArrow, ".")
	return runningConnectors, "enabled", written == "enabled" || key == "enabled"
}

// isWrittenAs reports whether written is the key, with or without a prefix, or its field in a Strimzi resource, such as
// topicsExcludePattern for topics.exclude.
func isWrittenAs(written, key string) bool {
	if written == key || strings.HasSuffix(written, "."+key) {
		return true
	}
	field, isPattern := strings.CutSuffix(written, "Pattern")
	isField := isPattern || strings.Contains(key, ".")
	return isField && strings.EqualFold(field, strings.ReplaceAll(key, ".", ""))
}

// normalizeValue removes what ConfigDef ignores: spaces around a value or a list element, and the case of a boolean.
func normalizeValue(key, value string) string {
	value = strings.TrimSpace(value)
	switch k, isKnown := conf.LookupMM2Key(key); {
	case isKnown && k.Type == conf.Boolean:
		return strings.ToLower(value)
	case isKnown && k.Type == conf.List:
		return strings.Join(mm2.SplitList(value), ",")
	}
	return value
}

// changesTo returns the settings that differ.
func (b behavior) changesTo(after behavior) (changes []settingID) {
	areWrittenKeysComparable := b.hasWrittenKeys == after.hasWrittenKeys // not so if the first flow gets enabled
	for _, side := range []behavior{b, after} {
		for id := range side.values {
			was, existed := b.values[id]
			is, exists := after.values[id]
			// The settings of a connector that appears or disappears are not changes of their own.
			isOfOtherConnector := id.component != 0 && existed != exists && id.aspect != runningConnectors
			// A flow cannot have connected to an address that is missing, has no port, or includes quotes or a comment.
			neverConnected := id.aspect == clusterAddresses && (!strings.Contains(was, ":") && !isUnresolved(was) || strings.ContainsAny(was, `"'#`))
			isChanged := was != is || existed != exists
			isComparable := id.component != 0 || areWrittenKeysComparable
			if isChanged && isComparable && !isOfOtherConnector && !neverConnected {
				changes = append(changes, id)
			}
		}
	}
	return changes
}
