package conf

import (
	"errors"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

const (
	defaultGroupFilter = "org.apache.kafka.connect.mirror.DefaultGroupFilter"
	defaultTopicFilter = "org.apache.kafka.connect.mirror.DefaultTopicFilter"
)

type FilterSettings struct {
	Include, Exclude EffectiveSetting
}

func (f *Flow) GroupFilterSettings() FilterSettings {
	return f.filterLists("groups", CheckpointConnector)
}

func (f *Flow) TopicFilterSettings(component Component) FilterSettings {
	return f.filterLists("topics", component)
}

// filterLists returns the filter settings for "topics" or "groups". The exclude list is named *.blacklist up to 2.6. From 2.7 to 3.9 that name is
// a fallback for *.exclude, and from 4.0 it is ignored (KAFKA-17529).
func (f *Flow) filterLists(what string, component Component) FilterSettings {
	var l FilterSettings
	l.Include, _ = f.SettingOrDefault(component, what)
	exclude, old := what+".exclude", what+".blacklist"
	switch v := f.version; {
	case v.IsZero() || v.AtLeast(4, 0, 0):
		l.Exclude, _ = f.SettingOrDefault(component, exclude)
	case v.Before(2, 7, 0):
		l.Exclude, _ = f.SettingOrDefault(component, old)
	default:
		given, _ := f.settingsOf(component)
		_, set := given[exclude]
		if e, oldSet := given[old]; oldSet && !set {
			l.Exclude = e
		} else {
			l.Exclude, _ = f.SettingOrDefault(component, exclude)
		}
	}
	return l
}

// GroupFilter returns the checkpoint connector's group filter, or nil and no error if a custom group.filter.class is set. An invalid
// pattern yields an *Error.
func (f *Flow) GroupFilter() (*mm2.Filter, error) {
	if class, e := f.StringSetting(CheckpointConnector, "group.filter.class"); !e.IsDefault() && class != defaultGroupFilter {
		return nil, nil
	}
	return newFilter(f.GroupFilterSettings(), CheckpointConnector)
}

// TopicFilter returns the topic filter of the source or checkpoint connector, or nil if a custom topic.filter.class is set.
func (f *Flow) TopicFilter(component Component) (*mm2.Filter, error) {
	if class, e := f.StringSetting(component, "topic.filter.class"); !e.IsDefault() && class != defaultTopicFilter {
		return nil, nil
	}
	return newFilter(f.TopicFilterSettings(component), component)
}

func newFilter(l FilterSettings, component Component) (*mm2.Filter, error) {
	for _, e := range []EffectiveSetting{l.Include, l.Exclude} {
		if len(ConfigProviderRefs(e.Value)) > 0 {
			return nil, invalidValueError(e, "a list of patterns", component)
		}
	}
	filter, err := mm2.NewFilter(l.Include.Value, l.Exclude.Value, l.Exclude.IsDefault())
	if bad, ok := errors.AsType[*mm2.FilterError](err); ok {
		e := l.Include
		if bad.Exclude {
			e = l.Exclude
		}
		fault := invalidValueError(e, "comma-separated Java regular expressions that match whole names", component)
		fault.Reason = bad.Error() + "; " + component.String() + " does not start"
		return nil, fault
	}
	return filter, err
}
