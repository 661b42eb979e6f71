package drift

import (
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
	"github.com/mm2doctor/mm2doctor/internal/secret"
)

// Differ reports whether Kafka is known to read two values of a setting differently.
func Differ(key, a, b string) bool {
	return a != b && isLiteral(a) && isLiteral(b) && !sameValue(typeOf(key), a, b)
}

// mask matches what a REST extension, an export or a person puts in place of a secret.
var mask = lazy.MustCompile(`(?i)\*{3}|•{3}|\[hidden\]|(?:^|["'\[])redacted(?:$|["'\]])`)

// isLiteral is false if a value stands for another. A config provider's reference may or may not have been resolved:
// connect-mirror-maker does so up to 3.4.
func isLiteral(value string) bool {
	isMasked := strings.Contains(value, secret.Mask) || mask.MatchString(value)
	return !isMasked && !strings.Contains(value, "${") && loader.FindPlaceholder(value) == ""
}

var clientPrefix = lazy.MustCompile(`^(?:(?:source|target)\.(?:cluster\.)?)?(?:(?:consumer|producer|admin)\.(?:override\.)?)?`)

// settingName returns a key without the prefix of its cluster and client.
func settingName(key string) string { return key[len(clientPrefix.FindString(key)):] }

func typeOf(key string) conf.Type {
	if key == "transforms" {
		return conf.String // their order matters
	}
	if definition, isKnown := conf.LookupMM2Key(key); isKnown {
		return definition.Type
	}
	definition, _ := conf.LookupKafkaKey(settingName(key))
	return definition.Type
}

// MayDifferByHost reports whether two correct copies of a file may differ in a setting. Each host has its own
// addresses, paths and logins, and each worker takes its own settings from its own file.
func MayDifferByHost(key string) bool {
	name := settingName(key)
	definition, _ := conf.LookupKafkaKey(name)
	isOfConnection := conf.IsClusterConnectionKey(name, mm2.Version{}) || strings.HasPrefix(name, "client.")
	isOfLogin := secret.IsKey(name) || strings.HasPrefix(name, "config.providers")
	return isOfConnection || isOfLogin || definition.ReadBy == conf.ForWorker
}

func sameValue(t conf.Type, a, b string) bool {
	a, b = strings.TrimSpace(a), strings.TrimSpace(b)
	switch t {
	case conf.Boolean:
		return strings.EqualFold(a, b)
	case conf.List:
		return slices.Equal(sortedElements(a), sortedElements(b))
	case conf.Int, conf.Short, conf.Long:
		return strings.TrimPrefix(a, "+") == strings.TrimPrefix(b, "+")
	case conf.Double: // YAML's 0.80 reaches Connect as 0.8
		x, errOfA := strconv.ParseFloat(a, 64)
		y, errOfB := strconv.ParseFloat(b, 64)
		return errOfA == nil && errOfB == nil && x == y
	}
	return a == b
}

func sortedElements(s string) []string {
	out := slices.DeleteFunc(mm2.SplitList(s), func(p string) bool { return p == "" })
	slices.Sort(out)
	return slices.Compact(out)
}
