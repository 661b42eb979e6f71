package lint

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// confluentCloudReplicas is the only replication factor that Confluent Cloud accepts. It refuses any other with
// "PolicyViolationException: Topic replication factor must be 3".
const confluentCloudReplicas = 3

func (s *setup) isConfluentCloud(alias string) bool {
	return strings.Contains(strings.ToLower(s.bootstrapOf(alias)), ".confluent.cloud:")
}

// refusedFactor is a replication factor with which Confluent Cloud creates no topic.
type refusedFactor struct{ replicationFactor }

func (p refusedFactor) describe() draft {
	d := draft{
		slug:        slugs.ReplicationFactorRefused,
		severity:    finding.Warning,
		at:          p.location(),
		flow:        p.flow.Name(),
		consequence: "MirrorMaker 2 cannot create such a topic there. Topics that already exist are not affected.",
		fixes:       p.resizeFix(confluentCloudReplicas),
	}
	verb := "is"
	if p.IsDefault() {
		verb, d.fixes = "defaults to", p.addFix(fmt.Sprint(confluentCloudReplicas))
	}
	d.about = p.key
	d.cause = fmt.Sprintf(" %s %d, but %s has an address of Confluent Cloud, which accepts only %d.",
		verb, p.replicas, p.cluster, confluentCloudReplicas)
	return d
}

// findBugsOfManagedWorker reports the translation bugs of the release that MSK Connect runs. That is the worker's
// release, and a custom plugin may bring other connectors, so no other rule relies on it.
func findBugsOfManagedWorker(f *flow) problems {
	if !f.setup.version.IsZero() {
		return nil
	}
	for _, c := range f.connectors {
		declared := c.WorkerVersion
		if declared == nil {
			continue
		}
		version, err := mm2.ParseVersion(declared.Value.ScalarText())
		if isExact := err == nil && version.String() == declared.Value.ScalarText(); !isExact {
			continue // "3.7.x" does not say which fixes it has
		}
		worker := *f.setup
		worker.version = version
		if p := worker.translationBugs(location{c.File, declared.Line, declared.Column, declared.Key}); len(p.bugs) > 0 {
			return problems{managedWorkerBugs{p}}
		}
	}
	return nil
}

type managedWorkerBugs struct{ translationBugs }

func (p managedWorkerBugs) describe() draft {
	d := p.translationBugs.describe()
	d.severity = finding.Info
	d.cause = "Unless its plugin brings another MirrorMaker 2, the connector has the worker's version. " + d.cause
	d.fixes = p.setup.textOnlyFix("Use the newest version that MSK Connect offers. To check the settings against the " +
		"version that runs, give it with --mm2-version.")
	return d
}
