package lint

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// isFactorOfCluster reports whether the key is a connector's replication factor behind a cluster's alias, such as
// a.replication.factor. Its value suits the size of that cluster, and must not reach the topics of another.
func (p ineffectiveKey) isFactorOfCluster() bool {
	isFactor := slices.ContainsFunc(createdTopics, func(topic createdTopic) bool { return topic.key == p.meantSetting() })
	isUnderAlias := p.fault == mirrorKeyUnderAlias || p.fault == misspeltKeyUnderAlias
	return isFactor && isUnderAlias && p.setup.mode == mm2.ModeDedicated && slices.ContainsFunc(p.setup.flows, (*flow).runs)
}

// clusterFactorFix gives the factor to the flows that create such topics on the cluster.
func (p ineffectiveKey) clusterFactorFix() []remedy {
	s, factor, alias := p.setup, p.meantSetting(), strings.TrimSuffix(p.at.key, "."+p.name)
	var keys []string
	for _, f := range s.flows {
		createsTopic := f.runs() || factor == keyHeartbeatsFactor && f.HasHerder
		if createsTopic && f.clusterOfFactor(factor) == alias {
			keys = append(keys, f.Name()+"."+factor)
		}
	}
	if len(keys) == 0 {
		return s.fixBy(removal(p.at), "Remove %s: no flow creates such a topic on %s.", printable(p.at.key), printable(alias))
	}
	rename := change{kind: renameKey, at: p.at, key: keys[0], value: p.value, isCertain: p.canRename && len(keys) == 1}
	fix := s.plainFix(rename, "Use %s instead of %s.", strings.Join(keys, " and "), printable(p.at.key))
	for _, key := range keys[1:] {
		if _, isSet := s.props.Lookup(key); !isSet {
			fix[0].changes = append(fix[0].changes, newLine(s.file, key, p.value))
		}
	}
	return fix
}
