package input

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/security"
)

// mergeStrimzi merges the KafkaMirrorMaker2 resources that contain a selected flow into l.Deployment.
func (l *LoadedFiles) mergeStrimzi() error {
	if len(l.Strimzi) == 0 {
		return nil
	}
	wanted := slices.DeleteFunc(slices.Clone(l.Strimzi), func(s *conf.Deployment) bool {
		return len(l.Flows) > 0 && !slices.ContainsFunc(l.Flows, func(name string) bool { _, ok := s.Flow(name); return ok })
	})
	if len(wanted) == 0 {
		wanted = l.Strimzi // no resource matches --flow; keep all, so that SelectedFlows can list the flows that exist
	}
	s, err := conf.MergeDeployments(wanted)
	if err != nil {
		return problem.Wrap(problem.Usage, err)
	}
	l.Deployment = s
	if len(wanted) == 1 {
		l.MainFileName = s.File
	}
	if l.Version.IsZero() {
		l.Version = s.Version
	}
	return nil
}

// StrimziSecretProperties returns the client settings that the Strimzi operator derives from a cluster's Kubernetes secrets.
func StrimziSecretProperties(setup *conf.Deployment, alias string) []security.Property {
	var out []security.Property
	for _, c := range setup.Clusters {
		if c.Alias != alias {
			continue
		}
		for _, e := range c.Credentials {
			property := security.Property{Key: e.Key, Value: e.Value, Origin: e.Origin()}
			if e.Key == "ssl.truststore.certificates" { // a wrong CA is corrected in the Secret, not in the resource
				for _, secret := range security.SecretReferences(property) {
					property.Origin += ", Secret " + secret.Name
				}
			}
			out = append(out, property)
		}
	}
	return out
}
