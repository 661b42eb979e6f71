package conf

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// ExplicitSettings returns the settings passed to a connector or the worker, sorted by key and without defaults. In dedicated mode the three
// connectors differ only in name and class.
func (f *Flow) ExplicitSettings(component Component) []EffectiveSetting {
	if component == Worker {
		return f.worker.sorted()
	}
	given, ok := f.settingsOf(component)
	if !ok {
		return nil
	}
	s := settings{}
	for k, e := range given {
		s.put(k, e)
	}
	s.putIfAbsent("name", generatedValue(component.String()))
	s.putIfAbsent("connector.class", generatedValue("org.apache.kafka.connect.mirror."+component.String()))
	return s.sorted()
}

// SettingOrDefault returns the configured value of a connector or worker setting, or else the release's default. It returns false if there is neither.
func (f *Flow) SettingOrDefault(component Component, key string) (EffectiveSetting, bool) {
	s, ok := f.settingsOf(component)
	if !ok {
		return EffectiveSetting{}, false
	}
	if e, ok := s[key]; ok {
		return e, true
	}
	k, ok := LookupMM2Key(key)
	if !ok || !k.IsSupportedIn(f.version) || k.ReadBy&component == 0 {
		return EffectiveSetting{}, false
	}
	v, ok := k.Default(f.version)
	if !ok || f.perConnector != nil && component == Worker && strings.Contains(v, "<source>") { // worker defaults such as "<source>-mm2" apply only in dedicated mode
		return EffectiveSetting{}, false
	}
	return EffectiveSetting{Key: key, Value: v, Rule: RuleDefault}, true
}

func (f *Flow) ExplicitSetting(component Component, key string) (EffectiveSetting, bool) {
	s, ok := f.settingsOf(component)
	if !ok {
		return EffectiveSetting{}, false
	}
	e, ok := s[key]
	return e, ok
}

// StringSetting returns a string setting, trimmed as ConfigDef does, or "".
func (f *Flow) StringSetting(component Component, key string) (string, EffectiveSetting) {
	e, _ := f.SettingOrDefault(component, key)
	return trim(e.Value), e
}

// BoolSetting returns a boolean setting, or false if the release has no such setting. An invalid value yields an *Error.
func (f *Flow) BoolSetting(component Component, key string) (bool, EffectiveSetting, error) {
	e, ok := f.SettingOrDefault(component, key)
	switch {
	case !ok:
		return false, e, nil
	case strings.EqualFold(trim(e.Value), "true"):
		return true, e, nil
	case strings.EqualFold(trim(e.Value), "false"):
		return false, e, nil
	}
	return false, e, invalidValueError(e, "true or false", component)
}

// IntSetting returns an integer setting, or 0 if the release has no such setting. An invalid value yields an *Error.
func (f *Flow) IntSetting(component Component, key string) (int64, EffectiveSetting, error) {
	e, ok := f.SettingOrDefault(component, key)
	if !ok {
		return 0, e, nil
	}
	bits := 64
	if k, known := LookupMM2Key(key); known && k.Type == Int {
		bits = 32
	} else if known && k.Type == Short {
		bits = 16
	}
	n, err := strconv.ParseInt(trim(e.Value), 10, bits)
	if err != nil {
		return 0, e, invalidValueError(e, "a "+strconv.Itoa(bits)+"-bit integer", component)
	}
	return n, e, nil
}

// trim removes leading and trailing spaces and control characters, as Java's String.trim does.
func trim(s string) string {
	return strings.TrimFunc(s, func(r rune) bool { return r <= ' ' })
}

func invalidValueError(e EffectiveSetting, want string, component Component) *Error {
	err := &Error{File: e.File, Line: e.Line,
		Summary: fmt.Sprintf("%s = %q", cmp.Or(e.OriginalKey, e.Key), e.Value),
		Reason:  fmt.Sprintf("%s expects %s and does not start with any other value", component, want),
		Fix:     "use " + want,
	}
	if misread := CheckQuotesAndComments(e); misread != nil {
		err.Reason, err.Fix = err.Reason+"; "+misread.Reason, misread.Fix
		if strings.Contains(e.Value, `"`) {
			err.Summary = misread.Summary
		}
	} else if p := ConfigProviderRefs(e.Value); len(p) > 0 {
		err.Reason = "the value comes from a config provider (" + p[0] + ") and cannot be resolved here"
		err.Fix = "resolve the file where the provider is reachable, or use the literal value for this check"
	} else if strings.Contains(e.Value, "{{") || strings.Contains(e.Value, "{%") || strings.Contains(e.Value, "${") {
		err.Fix = "render the template first, then check the result"
	}
	return err
}

var placeholder = lazy.MustCompile(`\$\{([^}]*?):(([^}]*?):)?([^}]*?)\}`)

// ConfigProviderRefs returns the config provider references in value: ${provider:path:key} or ${provider:key}.
func ConfigProviderRefs(value string) []string { return placeholder.FindAllString(value, -1) }

// Policy returns the flow's replication policy. Its kind is unknown if the separator comes from a config provider.
func (f *Flow) Policy() mm2.Policy {
	class, _ := f.StringSetting(f.namingConnector(), "replication.policy.class")
	separator, e := f.StringSetting(f.namingConnector(), "replication.policy.separator")
	alias, _ := f.StringSetting(f.namingConnector(), "source.cluster.alias")
	flag, _, err := f.BoolSetting(f.namingConnector(), "replication.policy.internal.topic.separator.enabled")
	given, _ := f.settingsOf(f.namingConnector())
	_, hasFlag := given["replication.policy.internal.topic.separator.enabled"]
	p := mm2.NewPolicy(mm2.PolicyConfig{
		Class: class, Separator: separator, SeparatorSet: !e.IsDefault(),
		InternalSeparatorEnabled: !hasFlag || err != nil || flag, SourceAlias: alias,
	}, f.version)
	if len(ConfigProviderRefs(separator)) > 0 {
		p.Kind = mm2.PolicyUnknown
	}
	return p
}

func (f *Flow) OffsetSyncsLocation() mm2.OffsetSyncsLocation {
	if l, _ := f.StringSetting(f.namingConnector(), "offset-syncs.topic.location"); l == string(mm2.OnTarget) {
		return mm2.OnTarget
	}
	return mm2.OnSource
}

// InternalTopicNames returns the flow's internal topic names. MirrorMaker 2's topics are named after source.cluster.alias and target.cluster.alias,
// which can differ from the aliases in "clusters"; Connect's storage topics come from the worker settings.
func (f *Flow) InternalTopicNames() mm2.InternalTopics {
	source, _ := f.StringSetting(f.namingConnector(), "source.cluster.alias")
	target, _ := f.StringSetting(f.namingConnector(), "target.cluster.alias")
	location := f.OffsetSyncsLocation()
	n := mm2.InternalTopicsOf(f.Policy(), source, target, location, f.version)
	n.OffsetSyncsCluster = f.Source
	if location == mm2.OnTarget {
		n.OffsetSyncsCluster = f.Target
	}
	n.ConnectOffsets, _ = f.StringSetting(Worker, "offset.storage.topic")
	n.ConnectStatus, _ = f.StringSetting(Worker, "status.storage.topic")
	n.ConnectConfigs, _ = f.StringSetting(Worker, "config.storage.topic")
	return n
}

// OppositeOffsetSyncs returns where a flow with the same settings, but in the opposite direction, writes its offset syncs.
func (f *Flow) OppositeOffsetSyncs() (cluster, topic string) {
	back := f.oppositeInternalTopics()
	return back.OffsetSyncsCluster, back.OffsetSyncs
}

// OppositeCheckpoints returns the topic on the source to which such a flow writes its checkpoints.
func (f *Flow) OppositeCheckpoints() string { return f.oppositeInternalTopics().Checkpoints }

func (f *Flow) oppositeInternalTopics() mm2.InternalTopics {
	return mm2.InternalTopicsOf(f.Policy(), f.Target, f.Source, f.OffsetSyncsLocation(), f.version)
}
