package lint

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

// setup is one MirrorMaker 2 deployment: an mm2.properties file, a Strimzi resource, or a set of Connect connectors.
type setup struct {
	*conf.Deployment // nil if the configuration could not be resolved
	mode             mm2.DeploymentMode
	file             string
	version          mm2.Version
	props            *confdoc.Properties // the parsed mm2.properties; dedicated mode only
	resource         *confdoc.Node       // the parsed KafkaMirrorMaker2 resource; Strimzi only
	versionAt        location            // where the file declares the Kafka version
	flows            []*flow
	worker           *workerFile // the Connect worker's properties file, if provided
	brokenLine       int         // last line seen of a value whose continuation backslash is followed by whitespace; 0 if none
	customClasses    *bool       // cached result of hasCustomClasses
	standalone       bool        // a connector in a properties file, as used by connect-standalone
	overlay          bool        // the Strimzi resource only patches another one, as in a Kustomize overlay
	// partial marks files to which a template or a Kustomize overlay may add settings. Missing settings are not reported for them.
	partial          map[string]bool
	clustersInferred bool // the "clusters" key is missing and was inferred from other keys
}

var allConnectors = []conf.Component{conf.SourceConnector, conf.CheckpointConnector, conf.HeartbeatConnector}

type flow struct {
	*conf.Flow
	setup *setup
	// at holds each connector's file position. A finding about a missing setting points there.
	at              map[conf.Component]location
	templated       conf.Component // connectors to which a template may add settings
	intendedEnabled bool           // the flow was clearly intended to be enabled, but its "enabled" key is malformed or missing
}

// runs reports whether rules should treat the flow as enabled. That includes a flow whose "enabled" key is missing or wrong by mistake.
func (f *flow) runs() bool { return f.Enabled || f.intendedEnabled }

func (f *flow) firstConnector() conf.Component {
	for _, component := range allConnectors {
		if f.HasComponent(component) {
			return component
		}
	}
	return conf.SourceConnector
}

// locate returns the file position of the setting e. If no file sets it, locate returns the position of the connector.
func (f *flow) locate(component conf.Component, e conf.EffectiveSetting, key string) location {
	if e.File != "" {
		return location{e.File, e.Line, e.Column, e.OriginalKey}
	}
	at, ok := f.at[component]
	if !ok {
		at = f.at[f.firstConnector()]
	}
	at.key = key
	return at
}

// isComplete reports whether a connector's configuration is fully known, that is, no template or overlay can add to it.
func (f *flow) isComplete(component conf.Component) bool {
	return f.templated&component == 0 && !f.setup.overlay && !(f.setup.mode == mm2.ModeDedicated && f.setup.partial[f.setup.file])
}

// stringValue returns an effective string setting. The bool is false for a placeholder, a config provider reference or an invalid value.
func (l *linter) stringValue(f *flow, component conf.Component, key string) (string, conf.EffectiveSetting, bool) {
	v, e := f.StringSetting(component, key)
	return v, e, l.isValid(e)
}

// boolValue returns an effective boolean setting. The last result is false if the value is invalid or unknown, as with a placeholder.
func (l *linter) boolValue(f *flow, component conf.Component, key string) (bool, conf.EffectiveSetting, bool) {
	on, e, err := f.BoolSetting(component, key)
	return on, e, err == nil && l.isValid(e)
}

// intValue returns an effective integer setting. The bool is false if the value is missing, invalid or unknown, as with a placeholder.
func (l *linter) intValue(f *flow, component conf.Component, key string) (int64, conf.EffectiveSetting, bool) {
	n, e, err := f.IntSetting(component, key)
	_, there := f.SettingOrDefault(component, key)
	return n, e, err == nil && there && l.isValid(e)
}

func (l *linter) isValid(e conf.EffectiveSetting) bool {
	if e.File == "" {
		return true
	}
	return !isUnresolved(e.Value) && !l.invalid[location{e.File, e.Line, e.Column, e.OriginalKey}]
}

func isUnresolved(value string) bool {
	return len(conf.ConfigProviderRefs(value)) > 0 || loader.FindPlaceholder(value) != ""
}

// atLeast reports whether the MirrorMaker 2 version is at least the given one, or unknown.
func (s *setup) atLeast(major, minor, patch int) bool {
	return s.version.IsZero() || s.version.AtLeast(major, minor, patch)
}

// countBootstrapAddresses returns the number of distinct addresses in a bootstrap.servers value, or 0 if that is unknown.
func countBootstrapAddresses(bootstrap string) int {
	if isUnresolved(bootstrap) && !hostPlaceholderList.MatchString(bootstrap) {
		return 0
	}
	seen := map[string]bool{}
	for a := range strings.SplitSeq(bootstrap, ",") {
		if a = strings.TrimSpace(a); a != "" {
			seen[strings.ToLower(a)] = true
		}
	}
	return len(seen)
}

// hostPlaceholderList matches a bootstrap list such as "<host1>, <host2>". Its addresses are placeholders, but can still be counted.
var hostPlaceholderList = lazy.MustCompile(`^\s*<[^<>,]*>(?:\s*,\s*<[^<>,]*>)+\s*$`)

func (s *setup) cluster(alias string) conf.Cluster {
	for _, c := range s.Clusters {
		if c.Alias == alias {
			return c
		}
	}
	return conf.Cluster{}
}
