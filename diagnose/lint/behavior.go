package lint

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

// aspect is something about a flow that no automatic fix may change.
type aspect int

const (
	runningConnectors aspect = iota
	sourceOffsets
	clusterAddresses
	topicNaming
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
	sourceOffsets:     {"offset.storage.topic", "offsets.storage.topic", "name", "source.cluster.alias"},
	clusterAddresses:  {"bootstrap.servers", "source.cluster.bootstrap.servers", "target.cluster.bootstrap.servers"},
	topicNaming: {
		"replication.policy.class", "replication.policy.separator",
		"replication.policy.internal.topic.separator.enabled", "target.cluster.alias",
	},
	workerState: {"group.id", "config.storage.topic", "status.storage.topic"},
	offsetSyncs: {"offset-syncs.topic.location"},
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
	compared map[position]bool
}

type settingID struct {
	owner     string // a flow, or a configuration whose flows are unknown
	component conf.Component
	aspect    aspect
	key       string
}

// GuardFlows returns a function that judges an edited version of a file. The edit is harmless only if each setting that
// it touches is known to be tuning, or is shown to leave the effective settings as they are. If it is known to change
// where a flow keeps its state or what it replicates, the warning says what would happen.
func GuardFlows(name string, original []byte, o Options) func(edited []byte) (warning string, isHarmless bool) {
	written := writtenSettings(original)
	guard := func(version mm2.Version) (changesBy func([]byte) ([]aspect, bool), isDeclared bool) {
		load := func(b []byte) *loader.Result { return loader.Load([]loader.File{{Name: name, Bytes: b}}, version) }
		loaded := load(original)
		before := behaviorOf(loaded, version)
		return func(edited []byte) (changes []aspect, isHarmless bool) {
			after := behaviorOf(load(edited), version)
			isSame := maps.Equal(before.values, after.values)
			isHarmless = isSame && areEditsAccountedFor(written, writtenSettings(edited), after.compared)
			return before.changesTo(after), isHarmless
		}, slices.ContainsFunc(loaded.Items, declaresVersion)
	}
	changesBy, isDeclared := guard(o.Version)
	if !o.Version.IsZero() || isDeclared {
		return func(edited []byte) (string, bool) {
			changes, isHarmless := changesBy(edited)
			return warnOfChanges(changes, changes), isHarmless
		}
	}
	// An unknown release may or may not read old names such as topics.blacklist, which 4.0 removed (KAFKA-17529).
	changesBefore4, _ := guard(mm2.V(3, 9, 1))
	return func(edited []byte) (string, bool) {
		from4, isHarmlessFrom4 := changesBy(edited)
		before4, isHarmlessBefore4 := changesBefore4(edited)
		return warnOfChanges(from4, before4), isHarmlessFrom4 && isHarmlessBefore4
	}
}

func declaresVersion(item loader.Item) bool {
	resource, ok := item.(loader.Strimzi)
	return ok && resource.Deployment != nil && !resource.Deployment.Version.IsZero()
}

func behaviorOf(loaded *loader.Result, version mm2.Version) behavior {
	b := behavior{values: map[settingID]string{}, compared: map[position]bool{}}
	count := 0 // the position of a configuration in the file tells apart flows with the same name
	for _, item := range loaded.Items {
		switch item := item.(type) {
		case loader.Dedicated:
			count++
			if owner := fmt.Sprint(count); !b.addFlows(owner, item.Deployment, mayBeEnabled) || item.IsPartial {
				for _, e := range item.Properties.EffectiveEntries() {
					b.addWritten(owner, e.Key, e.Value)
				}
			}
		case loader.Strimzi:
			count++
			if owner := fmt.Sprint(count); !b.addFlows(owner, item.Deployment, anyFlow) {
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
	state := fmt.Sprint(f.Enabled, strings.ToLower(cmp.Or(requested.Value, "running")))
	b.values[settingID{owner, component, runningConnectors, ""}] = state
	for a, keys := range settingsOfAspect {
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
			b.values[settingID{owner, component, aspect(a), key}] = normalizeValue(key, e.Value)
			b.compared[position{e.Line, e.Column}] = true
		}
	}
}

// addWritten adds a key as it is written, if it ends like a setting that matters. That is the best evidence if the
// flows cannot be resolved, as in a template or an overlay.
func (b behavior) addWritten(owner, written, value string) {
	for a, keys := range settingsOfAspect {
		for _, key := range keys {
			k, _ := conf.LookupMM2Key(key)
			if isWrittenAs(written, key) || k.FormerName != "" && isWrittenAs(written, k.FormerName) {
				b.values[settingID{owner: owner, aspect: aspect(a), key: written}] = normalizeValue(key, value)
				return
			}
		}
	}
	_, afterArrow, _ := strings.Cut(written, "->")
	if _, key, _ := strings.Cut(afterArrow, "."); written == "enabled" || key == "enabled" {
		b.values[settingID{owner: owner, aspect: runningConnectors, key: written}] = value
	}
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

// changesTo returns the aspects that differ, the most serious first.
func (b behavior) changesTo(after behavior) (changes []aspect) {
	for _, side := range []behavior{b, after} {
		for id := range side.values {
			was, existed := b.values[id]
			is, exists := after.values[id]
			// The settings of a connector that appears or disappears are not changes of their own.
			isOfOtherConnector := id.component != 0 && existed != exists && id.aspect != runningConnectors
			// A flow cannot have connected to an address that is missing, or that includes quotes or a comment.
			neverConnected := id.aspect == clusterAddresses && (was == "" || strings.ContainsAny(was, `"'#`))
			isChanged := was != is || existed != exists
			if isChanged && !isOfOtherConnector && !neverConnected {
				changes = append(changes, id.aspect)
			}
		}
	}
	slices.Sort(changes)
	return slices.Compact(changes)
}
