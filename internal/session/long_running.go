package session

import (
	"bytes"
	"context"
	"errors"
	"os"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/kube"
	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/textfile"
)

// Fork returns a session that shares the clients of s and what they have read of internal topics. It has its own Request, so
// that the two can be used concurrently. Close the fork before s.
func (s *Session) Fork() *Session {
	fork := *s
	fork.Request.Flows, fork.Request.Clusters = slices.Clone(s.Request.Flows), slices.Clone(s.Request.Clusters)
	fork.Clients, fork.borrowedClients, fork.isFork = slices.Clip(s.Clients), len(s.Clients), true
	fork.Request.Summaries = nil // they cannot be shared by concurrent snapshots
	return &fork
}

// ReadIncrementally lets each further snapshot continue the summaries of the one before, which costs memory and saves time.
func (s *Session) ReadIncrementally() { s.Request.Summaries = &collect.Summaries{} }

// HasConfigurationChanged reports whether a configuration file, a Kubernetes resource or a connector differs from what
// the session was opened with. One that cannot be read now counts as unchanged.
func (s *Session) HasConfigurationChanged(ctx context.Context) bool {
	if s.haveConnectorsChanged(ctx) {
		return true
	}
	if s.kubernetes != nil {
		return slices.ContainsFunc(s.kubernetes.resources, func(r *kube.Resource) bool {
			now, err := r.Client.Resource(ctx, r.Reference)
			return err == nil && !isSameResource(now, r)
		}) || s.hasReturnResourceChanged(ctx)
	}
	return slices.ContainsFunc(s.configFiles, func(f loader.File) bool {
		if info, err := os.Stat(f.Name); err != nil || !info.Mode().IsRegular() { // a pipe can be read only once
			return false
		}
		now, err := limit.Configuration.ReadFile(f.Name)
		return err == nil && !bytes.Equal(textfile.Decode(now), f.Bytes)
	})
}

// FlowsMissingFrom returns the names of the session's flows, selected or not, that another session does not know.
func (s *Session) FlowsMissingFrom(other *Session) (names []string) {
	for _, f := range s.AllFlows() {
		if !hasFlow(other.AllFlows(), f.Name()) {
			names = append(names, f.Name())
		}
	}
	return names
}

// ShouldReopen reports whether the session is incomplete in a way that opening it again may fix. That is so if a
// Kubernetes Secret could not be read, or if the flows had to be discovered and a cluster or Connect worker was
// unreachable or had no flow yet.
func (s *Session) ShouldReopen() bool {
	r := &s.Request
	lacksFlows := len(r.Flows) == 0 && r.Connect != nil || len(s.configFiles) == 0 && (len(r.Flows) == 0 || len(r.UnknownReasons) > 0)
	return !s.isFork && (s.lacksSecret || lacksFlows)
}

// IsTransient reports whether an error from Open or from a diagnosis may be transient, unlike a mistake in the input.
func IsTransient(err error) bool {
	if e, ok := errors.AsType[*kube.Error](err); ok {
		return e.Reason == kube.Failed
	}
	return problem.KindOf(err) == problem.Incomplete
}
