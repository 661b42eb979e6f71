package collect

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/security"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Principals returns MirrorMaker 2's Kafka principals on the flow's source and target, according to the configuration.
func Principals(s *conf.Deployment, f *conf.Flow) snapshot.Principals {
	of := func(alias string) string {
		var es []security.Property
		client, _ := s.AdminClientSettings(alias)
		for _, e := range client {
			es = append(es, security.Property{Key: e.Key, Value: e.Value})
		}
		return security.PrincipalOf(es)
	}
	return snapshot.Principals{Source: of(f.Source), Target: of(f.Target)}
}

func principalsOf(props map[string]string) snapshot.Principals {
	of := func(prefix string) string { return security.PrincipalOf(propertiesUnder(prefix, props)) }
	return snapshot.Principals{Source: of("source.cluster."), Target: of("target.cluster.")}
}

func propertiesUnder(prefix string, props map[string]string) (found []security.Property) {
	for k, v := range props {
		if key, ok := strings.CutPrefix(k, prefix); ok {
			found = append(found, security.Property{Key: key, Value: v})
		}
	}
	return found
}
