package lint

import (
	"slices"
	"strings"
)

// likelyFlows returns the flows of an mm2.properties that a line without a flow prefix is probably meant for: the
// enabled ones, or else those that the file mentions, or else all.
func (s *setup) likelyFlows() []*flow {
	for _, isLikely := range []func(*flow) bool{func(f *flow) bool { return f.Enabled }, (*flow).hasOwnSettings} {
		if flows := slices.DeleteFunc(slices.Clone(s.flows), func(f *flow) bool { return !isLikely(f) }); len(flows) > 0 {
			return flows
		}
	}
	return s.flows
}

// Aliases that tell the role of their cluster.
var (
	sourceLikeAliases = []string{"source", "src", "primary", "active", "main", "old"}
	targetLikeAliases = []string{"target", "destination", "dest", "dst", "backup", "secondary", "standby", "passive", "dr", "new"}
)

// guessedFlow returns the flow that a file which names none is most likely for: the one whose aliases tell their roles, or
// else the first. It returns nil if there is no flow.
func (s *setup) guessedFlow() *flow {
	if len(s.flows) == 0 {
		return nil
	}
	fit := func(f *flow) (roles int) {
		if slices.Contains(sourceLikeAliases, strings.ToLower(f.Source)) {
			roles++
		}
		if slices.Contains(targetLikeAliases, strings.ToLower(f.Target)) {
			roles++
		}
		return roles
	}
	return slices.MaxFunc(s.flows, func(a, b *flow) int { return fit(a) - fit(b) })
}

// prefixKind selects the prefixes of a flow under which mm2.properties can give a setting.
type prefixKind func(*flow) []string

func nameOfFlow(f *flow) []string    { return []string{f.Name()} }
func aliasOfSource(f *flow) []string { return []string{f.Source} }
func aliasOfTarget(f *flow) []string { return []string{f.Target} }
func bothAliases(f *flow) []string   { return []string{f.Source, f.Target} }

// aliasOfSide returns the alias that a key beginning with "source." or "target." is about, or else otherwise.
func aliasOfSide(key string, otherwise prefixKind) prefixKind {
	switch {
	case strings.HasPrefix(key, "source."):
		return aliasOfSource
	case strings.HasPrefix(key, "target."):
		return aliasOfTarget
	}
	return otherwise
}

// maxNamedPrefixes limits how many spellings of one key a fix lists.
const maxNamedPrefixes = 3

// withPrefixes writes a key with each of the file's own prefixes, as in "a.KEY and b.KEY". standIn takes their place
// if the file defines no flow.
func (at keyContext) withPrefixes(kind prefixKind, standIn, key, conjunction string) string {
	var keys []string
	if at.likelyFlows != nil {
		for _, f := range at.likelyFlows() {
			for _, prefix := range kind(f) {
				if written := prefix + "." + key; len(keys) <= maxNamedPrefixes && !slices.Contains(keys, written) {
					keys = append(keys, written)
				}
			}
		}
	}
	switch {
	case len(keys) == 0:
		return standIn + "." + key
	case len(keys) > maxNamedPrefixes:
		keys = []string{keys[0], "the same with the other prefixes"}
	}
	return strings.Join(keys, " "+conjunction+" ")
}

func (at keyContext) asClusterKey(kind prefixKind, key string) string {
	return at.withPrefixes(kind, "ALIAS", key, "and")
}

// asFlowKey returns a setting with the prefix of the line's flow, or with that of each flow that it may be meant for.
func (at keyContext) asFlowKey(key string) string {
	if at.flow != "" {
		return at.flow + "." + key
	}
	return at.withPrefixes(nameOfFlow, "SOURCE->TARGET", key, "or")
}

// asClientKey returns the way to give a setting to a client in mm2.properties. Unless the written key names a side,
// consumers are taken to read from the source, and producers to write to the target.
func (at keyContext) asClientKey(written string, client clientKind, name string) string {
	if client != producerClient && at.dropsClientKeysOfClusters() {
		return at.asFlowKey(client.prefix + name)
	}
	usual := map[clientKind]prefixKind{consumerClient: aliasOfSource, producerClient: aliasOfTarget, adminClient: bothAliases}
	return at.asClusterKey(aliasOfSide(written, usual[client]), client.prefix+name)
}

// dropsClientKeysOfClusters is true before 2.8, when connect-mirror-maker did not pass a cluster's client settings to
// the connectors.
func (at keyContext) dropsClientKeysOfClusters() bool {
	return at.isDedicated() && !at.version.IsZero() && at.version.Before(2, 8, 0)
}
