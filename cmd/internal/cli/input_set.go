package cli

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/kube"
	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/mm2doctor/mm2doctor/internal/settingsfile"
)

// inputSet holds the inputs that name a deployment, each in a form that does not depend on how it was typed.
type inputSet struct {
	files   []string // absolute paths without symbolic links, and kmm2/NAME
	workers []string // Connect URLs without a login
}

func newInputSet(files []string, workers []secret.URL) (s inputSet) {
	for _, file := range files {
		if kube.IsReference(file) {
			s.files = append(s.files, file)
		} else if mayNameClusters(file) {
			s.files = append(s.files, realPath(file))
		}
	}
	for _, worker := range workers {
		s.workers = append(s.workers, strings.TrimSuffix(worker.WithoutLogin(), "/"))
	}
	return s
}

func realPath(path string) string {
	if absolute, err := filepath.Abs(path); err == nil {
		path = absolute
	}
	if linked, err := filepath.EvalSymlinks(path); err == nil {
		return linked
	}
	return path
}

// isSameDeployment reports whether one set is a part of the other. An overlap is not enough: the connectors of two
// deployments may share a worker's properties file.
func (s inputSet) isSameDeployment(other inputSet) bool {
	own, others := s.files, other.files
	if len(own) == 0 || len(others) == 0 {
		own, others = s.workers, other.workers
	}
	return len(own) > 0 && len(others) > 0 && (isSubset(own, others) || isSubset(others, own))
}

func (s inputSet) equals(other inputSet) bool {
	return slices.Equal(s.files, other.files) && slices.Equal(s.workers, other.workers)
}

func isSubset(part, whole []string) bool {
	return !slices.ContainsFunc(part, func(name string) bool { return !slices.Contains(whole, name) })
}

func (cf *ConnectionFlags) namedInputs() inputSet { return newInputSet(cf.Files, cf.ConnectURL) }

func (cf *ConnectionFlags) configurationFiles() []string {
	return slices.DeleteFunc(slices.Clone(cf.Files), func(file string) bool { return !mayNameClusters(file) })
}

// inputsIn returns what a settings file lists under inputs.
func inputsIn(settings *settingsfile.Settings) (files []string, workers []secret.URL) {
	for _, name := range settings.Deployment.Inputs {
		switch {
		case secret.IsHTTPURL(name):
			workers = append(workers, secret.ParseURL(name))
		case kube.IsReference(name):
			files = append(files, name)
		default:
			files = append(files, pathInSettings(settings, name))
		}
	}
	return files, workers
}

// namesDeploymentOf reports whether the arguments name what a settings file describes. kmm2/NAME is another resource in
// another namespace or context.
func (cf *ConnectionFlags) namesDeploymentOf(settings *settingsfile.Settings) bool {
	d := settings.Deployment
	isInOtherScope := cf.Kubernetes.Namespace != d.Namespace || cf.Kubernetes.Context != d.Context
	if isInOtherScope && slices.ContainsFunc(cf.Files, kube.IsReference) {
		return false
	}
	return cf.namedInputs().isSameDeployment(newInputSet(inputsIn(settings)))
}
