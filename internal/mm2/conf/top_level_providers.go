package conf

// topLevelProviders returns config.providers as the file has it, even in a release that drops it. It returns nil if the
// worker gets the providers of its cluster.
func (r *resolver) topLevelProviders(target Cluster) *EffectiveSetting {
	const key = "config.providers"
	e, isSet := r.props.Lookup(key)
	if _, hasOwn := target.client[key]; hasOwn || !isSet {
		return nil
	}
	return new(r.settingFromEntry(key, e, RuleConfigProviders))
}

// NeededTopLevelProviders returns config.providers without a prefix, if the worker needs it to resolve a setting of the
// connectors. Some releases do not pass it to the worker (KAFKA-17192, 3.5.0).
func (f *Flow) NeededTopLevelProviders() (EffectiveSetting, bool) {
	for _, e := range f.base {
		if f.providers != nil && len(ConfigProviderRefs(e.Value)) > 0 {
			return *f.providers, true
		}
	}
	return EffectiveSetting{}, false
}
