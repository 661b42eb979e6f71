package session

import (
	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Linter checks configurations for mistakes. The session stores its findings in each snapshot, because a snapshot
// does not contain the files.
type Linter interface {
	LintFiles(inputs *input.LoadedFiles) []snapshot.LintFinding
	// LintConnectors checks connectors that were read from a Connect worker, for which there are no files.
	LintConnectors([]collect.MirrorConnector, collect.ConnectWorker, *input.LoadedFiles) []snapshot.LintFinding
}

func (o *Config) lintFiles(inputs *input.LoadedFiles) snapshot.Fact[[]snapshot.LintFinding] {
	if o.Linter == nil || len(inputs.Configs) == 0 {
		return snapshot.Fact[[]snapshot.LintFinding]{}
	}
	return snapshot.KnownFact(o.Linter.LintFiles(inputs))
}

// lintConnectors lints each Connect cluster by itself, since the rules take connectors to share their worker.
func (o *Config) lintConnectors(
	s *Session, inputs *input.LoadedFiles, connectors []collect.MirrorConnector, worker collect.ConnectWorker,
) (findings []snapshot.LintFinding) {
	if len(s.survey.Clusters) <= 1 {
		return o.Linter.LintConnectors(connectors, worker, inputs)
	}
	ofCluster := *inputs
	for _, c := range s.survey.Clusters {
		findings = append(findings, o.Linter.LintConnectors(c.Connectors, c.Worker, &ofCluster)...)
		ofCluster.Workers = nil // a worker's file is taken to describe the first cluster
	}
	return findings
}
