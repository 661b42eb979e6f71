package conf

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/secret"
)

// ParseSettings parses a properties file like confdoc.ParseProperties, but leaves secrets only in the values of secret
// keys. All other keys and values may be printed and stored. An entry that may be the rest of a secret gets the key
// secret.Mask, and no value.
func ParseSettings(name string, b []byte) (*confdoc.Properties, []confdoc.PropertiesDiagnostic) {
	p, diagnostics := confdoc.ParseProperties(name, b)
	lines := confdoc.SplitLines(b)
	fragments := secret.FindFragments(lines)
	isStray := map[int]bool{} // by line
	p = p.WithChangedEntries(func(e *confdoc.PropertyEntry) {
		switch column := fragments[e.Line]; {
		case column == 1 && !endsInKnownKey(e.Key):
			e.Key, e.Value, e.Raw, isStray[e.Line] = secret.Mask, "", secret.Mask, true
		case secret.MaskInKey(e.Key) != e.Key:
			e.Key, e.Value, e.Raw = secret.MaskInKey(e.Key), "", secret.MaskInKey(e.Key)
		case secret.IsKey(e.Key):
		case column > 1:
			e.Value = strings.TrimSuffix(e.Value, lines[e.Line-1][column-1:]) + secret.Mask
		default:
			e.Value = secret.MaskSwallowedSetting(e.Value)
		}
	})
	quotesKey := func(d confdoc.PropertiesDiagnostic) bool { return isStray[d.Line] && !d.Fatal }
	return p, slices.DeleteFunc(diagnostics, quotesKey)
}

// PrintableServers returns the cluster's bootstrap servers without the login that someone may have written before a host.
func (c Cluster) PrintableServers() []string {
	return mm2.SplitList(secret.MaskLoginsOfServers(c.Bootstrap.Value))
}

// endsInKnownKey reports whether a key is a setting of the connectors, after any prefix. Hiding it would change the flow.
func endsInKnownKey(key string) bool {
	for hasMore := true; hasMore; _, key, hasMore = strings.Cut(key, ".") {
		if _, isOwn := LookupMM2Key(key); isOwn || IsConnectorKey(key, mm2.Version{}) {
			return true
		}
	}
	return false
}
