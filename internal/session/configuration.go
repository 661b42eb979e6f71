package session

import (
	"context"

	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
	"github.com/mm2doctor/mm2doctor/internal/problem"
)

// LoadConfiguration reads MirrorMaker 2's configuration from the files and the Connect worker, without connecting to
// Kafka.
func LoadConfiguration(ctx context.Context, o Config) (*input.LoadedFiles, error) {
	s, inputs, err := o.load(ctx)
	if err != nil {
		return nil, err
	}
	if err := o.checkConnectFlags(); err != nil {
		return nil, err
	}
	if len(o.ConnectURL) == 0 || len(inputs.Strimzi) > 0 { // the operator derives the connectors from its resource
		return inputs, nil
	}
	if inputs.Deployment != nil {
		return nil, newDedicatedModeError(inputs)
	}
	if err := o.surveyWorkers(ctx, s); err != nil {
		return nil, err
	}
	if err := s.survey.Err(); err != nil {
		return nil, problem.Wrap(problem.Incomplete, err)
	}
	worker, connectors := s.survey.FirstWorker(), s.survey.Connectors()
	if len(connectors) == 0 {
		return nil, problem.Usagef("the Connect cluster at %s has no MirrorMaker 2 connector; specify the cluster "+
			"that runs them, or their JSON without --connect-url", worker.URL)
	}
	return inputs, inputs.UseRunningConnectors(worker, connectors)
}

// ConfigFiles returns the configuration files as they were read, with their secrets.
func (s *Session) ConfigFiles() []loader.File { return s.configFiles }

func (o *Config) checkConnectFlags() error {
	if o.ConnectTLSFile != "" && len(o.ConnectURL) == 0 {
		return problem.Usagef("--connect-config requires --connect-url; add --connect-url https://HOST:8443")
	}
	return nil
}

func newDedicatedModeError(inputs *input.LoadedFiles) error {
	return problem.Usagef("%s configures MirrorMaker 2 in dedicated mode, which has no Connect worker to query; "+
		"omit either this file, or --connect-url and connector JSON", inputs.MainFileName)
}
