// Package resources names the topics, groups and transactional ids that MirrorMaker 2's steps use in one flow, and says
// how it would create the topics. The collector and the diagnosis share it, so that what is judged is what was asked.
package resources

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/steps"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Setting returns the entry with its value trimmed. The value is empty if it is unknown, as that of a placeholder is.
func Setting(entries []snapshot.ConfigEntry, key string) snapshot.ConfigEntry {
	for _, e := range entries {
		if e.Key == key && !strings.Contains(e.Value, "${") {
			e.Value = strings.TrimSpace(e.Value)
			return e
		}
	}
	return snapshot.ConfigEntry{Key: key}
}

// StorageTopics has the worker's setting that names each storage topic.
var StorageTopics = map[steps.Resource]mm2.WorkerName{
	steps.ConfigTopic:  mm2.ConfigStorageTopic,
	steps.OffsetsTopic: mm2.OffsetStorageTopic,
	steps.StatusTopic:  mm2.StatusStorageTopic,
}

// OfWorker returns the name of a worker's resource, or "" if it is unknown or not used. The transactional id of a task
// is that of the connector's first.
func OfWorker(w snapshot.Worker, r steps.Resource, connector string) string {
	group := w.Name(mm2.WorkerGroupID)
	exactlyOnce := strings.ToLower(Setting(w.Settings, mm2.KeyExactlyOnce).Value)
	switch {
	case slices.Contains(steps.StorageTopics, r):
		return w.Name(StorageTopics[r])
	case r == steps.WorkerGroup || group == "":
		return group
	case r == steps.LeaderTransactionalID && (exactlyOnce == "enabled" || exactlyOnce == "preparing"):
		return steps.LeaderID(group)
	case r == steps.TaskTransactionalID && exactlyOnce == "enabled":
		return steps.TaskIDPrefix(group) + connector + "-0"
	}
	return ""
}

// NewTopic is a topic as MirrorMaker 2 would ask for it.
type NewTopic struct {
	Name       string
	Partitions int32
	Factor     snapshot.ConfigEntry
	Settings   snapshot.Fact[[]snapshot.ConfigEntry]
}

// InternalTopic returns a compacted topic. creator has the settings of the worker or connector that creates it.
func InternalTopic(r steps.Resource, name string, creator []snapshot.ConfigEntry) NewTopic {
	creation := steps.Creations[r]
	t := NewTopic{Name: name, Partitions: creation.Partitions, Factor: Setting(creator, creation.FactorKey)}
	settings := []snapshot.ConfigEntry{{Key: "cleanup.policy", Value: "compact", Default: true}}
	for _, e := range creator {
		key, isOfTopic := strings.CutPrefix(e.Key, creation.Prefix)
		if e = Setting(creator, e.Key); !isOfTopic || creation.Prefix == "" || e.Value == "" {
			continue
		}
		switch key {
		case "topic", "replication.factor", "cleanup.policy":
		case "partitions":
			if n, err := strconv.ParseInt(e.Value, 10, 32); err == nil && r != steps.ConfigTopic {
				t.Partitions = int32(n)
			}
		default:
			e.Key = key
			settings = append(settings, e)
		}
	}
	t.Settings = snapshot.KnownFact(settings)
	return t
}

// TargetTopic returns the topic that a source connector creates for a source topic.
func TargetTopic(source *snapshot.Topic, name string, connector []snapshot.ConfigEntry, v mm2.Version) NewTopic {
	t := NewTopic{
		Name:       name,
		Partitions: int32(len(source.Partitions)),
		Factor:     Setting(connector, steps.Creations[steps.TargetTopic].FactorKey),
	}
	excluded, err := mm2.NewFilter(ExcludedSettings(connector, v).Value, "", false)
	class := Setting(connector, "config.property.filter.class").Value
	isBuiltInFilter := class == "" || mm2.ShortClass(class) == "DefaultConfigPropertyFilter"
	if all, isKnown := source.Config.Value(); isKnown && isBuiltInFilter && err == nil {
		t.Settings = snapshot.KnownFact(slices.DeleteFunc(slices.Clone(all), func(e snapshot.ConfigEntry) bool {
			return !MayCopy(connector, e) || excluded.Decide(e.Key).Passes()
		}))
	}
	return t
}

// ExcludedSettings returns the list of a source topic's settings that its target topic does not get. Its former name
// is the fallback in the releases that read it.
func ExcludedSettings(connector []snapshot.ConfigEntry, v mm2.Version) snapshot.ConfigEntry {
	key, _ := conf.LookupMM2Key("config.properties.exclude")
	if i := slices.IndexFunc(connector, func(e snapshot.ConfigEntry) bool { return e.Key == key.Name }); i >= 0 {
		return connector[i]
	}
	former, _ := conf.LookupMM2Key(key.FormerName)
	if e := Setting(connector, former.Name); e.Value != "" && (v.IsZero() || former.IsSupportedIn(v)) {
		return e
	}
	byDefault, _ := key.Default(cmp.Or(v, mm2.RecommendedRelease))
	return snapshot.ConfigEntry{Key: key.Name, Value: byDefault, Default: true}
}

// MayCopy reports whether a new target topic gets a setting of its source topic, unless a filter excludes it. It follows
// MirrorSourceConnector.targetConfig.
func MayCopy(connector []snapshot.ConfigEntry, e snapshot.ConfigEntry) bool {
	if e.Hidden || e.ReadOnly || e.FromStaticBroker {
		return false
	}
	copiesDefaults := Setting(connector, "use.defaults.from").Value == "source" // KIP-894, 3.5
	return e.IsSetDynamically() || copiesDefaults
}

var plainName = lazy.MustCompile(`^\w[\w.-]*$`)

// ListedNames returns the plain names in `topics` or `groups`. Only by name can one ask for what ACLs hide.
func ListedNames(connector []snapshot.ConfigEntry, key string) (names []string) {
	for _, pattern := range mm2.SplitList(strings.ReplaceAll(Setting(connector, key).Value, "|", ",")) {
		if name := strings.ReplaceAll(pattern, `\.`, "."); plainName.MatchString(name) {
			names = append(names, name)
		}
	}
	if hasGroupedPattern := strings.ContainsAny(Setting(connector, key).Value, "(["); hasGroupedPattern {
		return nil // its alternatives are only parts of names
	}
	return names
}
