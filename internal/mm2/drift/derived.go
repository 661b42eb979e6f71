package drift

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// OfFlow is OfConnector for a connector that connect-mirror-maker or the Strimzi operator derives from a file.
func OfFlow(f *conf.Flow, component conf.Component, running map[string]string, v mm2.Version) []string {
	file := map[string]string{}
	for _, e := range f.ExplicitSettings(component) {
		file[e.Key] = e.Value
	}
	c := comparison{component, file, running, v}
	isExplained := c.isUpToLauncher
	if f.StrimziMirror != nil {
		isExplained = c.isUpToOperator
	}
	return slices.DeleteFunc(OfConnector(component, file, running, v), func(key string) bool { return isExplained(f, key) })
}

// isUpToOperator reports whether Strimzi may have added, replaced or left out a setting. It adds some for TLS, logins,
// racks, metrics and tracing, and which ones depends on its release.
func (c comparison) isUpToOperator(f *conf.Flow, key string) bool {
	written, _ := f.ExplicitSetting(c.component, key)
	_, isRunning := c.running[key]
	isReplaced := slices.Contains([]string{"metric.reporters", "consumer.interceptor.classes", "producer.interceptor.classes"}, key)
	return written.IsDefault() || isReplaced || written.Rule == conf.RuleStrimziCluster && !isRunning
}

// keyOfClient matches what MirrorMakerConfig makes of a key such as a.consumer.max.poll.records. Before 2.8 it has
// "cluster." in it, and no client reads it.
var keyOfClient = lazy.MustCompile(`^(source|target)\.(cluster\.)?(?:consumer|producer|admin)\.(.*)`)

var firstRelease = mm2.V(2, 4, 0)

// isUpToLauncher reports whether a difference follows from MirrorMakerConfig, and not from a line of the file.
func (c comparison) isUpToLauncher(f *conf.Flow, key string) bool {
	written, isInFile := f.ExplicitSetting(c.component, key)
	_, isRunning := c.running[key]
	if parts := keyOfClient.FindStringSubmatch(key); parts != nil {
		ofCluster := parts[1] + ".cluster." + parts[3]
		isCopy := isUnsetOrCopy(c.file, key, ofCluster) && isUnsetOrCopy(c.running, key, ofCluster)
		_, isBefore28 := c.running["source.cluster.consumer.bootstrap.servers"]
		if isCopy || isBefore28 && written.Rule != conf.RuleFlowPrefix {
			return true
		}
	}
	// Which keys without a prefix reach a connector depends on the release and its vendor.
	switch {
	case !isInFile:
		return f.HasUnprefixedKey(settingName(key))
	case !isRunning && written.OriginalKey == settingName(key):
		return !conf.IsConnectorKey(written.OriginalKey, cmp.Or(c.version, firstRelease))
	}
	return false
}

func isUnsetOrCopy(settings map[string]string, key, original string) bool {
	value, isSet := settings[key]
	return !isSet || value == settings[original]
}
