package session

import (
	"context"
	"reflect"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/kube"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Strimzi needs a resource for each direction. A session knows the flow of the opposite resource like one that --flow
// does not select: FindFlow returns it, but Flows does not, so that no command writes along it unasked.

func (o *Config) addOppositeResources(s *Session, inputs *input.LoadedFiles, selected []*conf.Flow) {
	for _, f := range selected {
		configured, resource := inputs.OppositeInOtherResource(f)
		if configured == nil {
			continue
		}
		opposite := o.flowOfResource(inputs, resource, configured)
		s.oppositeFlows, s.Request.UnselectedFlows = append(s.oppositeFlows, opposite), append(s.Request.UnselectedFlows, opposite)
	}
}

// IncludeOppositeResources makes TakeSnapshot read the flows of the opposite resources too.
func (s *Session) IncludeOppositeResources() {
	for _, f := range s.oppositeFlows {
		if f.FileConfig.OrZero().Enabled || f.RunningConfig.OrZero().Enabled {
			s.IncludeReverseFlow(mm2.FlowID{Source: f.Target, Target: f.Source})
		}
	}
}

// CoverWholeDeployment includes the opposite resources in a diagnosis, unless --flow narrows it.
func (s *Session) CoverWholeDeployment() {
	if len(s.Request.Scope.Flows) == 0 {
		s.IncludeOppositeResources()
	}
}

// ReturnResources returns what was found of the resources that a failback creates.
func (s *Session) ReturnResources() []input.ReturnResource {
	if s.deployment == nil {
		return nil
	}
	return s.deployment.inputs.ReturnResources
}

// UnappliedSpec returns the signs that the Strimzi operator had not applied a flow's resource when the session was opened.
func (s *Session) UnappliedSpec(f snapshot.Flow) []conf.UnappliedSpec {
	if s.deployment == nil {
		return nil
	}
	if configured := s.deployment.inputs.FindStrimziFlow(f.Name()); configured != nil {
		return configured.StrimziMirror.Unapplied
	}
	return nil
}

// diagnosedResources returns the named resources, and the return resources whose flows TakeSnapshot reads.
func (s *Session) diagnosedResources() []*kube.Resource {
	return slices.DeleteFunc(s.deployment.inputs.AllResources(), func(r *kube.Resource) bool {
		isRead := slices.ContainsFunc(s.Request.Flows, func(f snapshot.Flow) bool { return f.File == r.Reference })
		return !isRead && !slices.Contains(s.kubernetes.resources, r)
	})
}

// hasReturnResourceChanged reports whether one was created, edited or deleted since the session was opened.
func (s *Session) hasReturnResourceChanged(ctx context.Context) bool {
	for _, now := range input.FindReturnResources(ctx, s.kubernetes.resources) {
		for _, before := range s.ReturnResources() {
			if now.Err == nil && now.Reference == before.Reference && !isSameResource(now.Resource, before.Resource) {
				return true
			}
		}
	}
	return false
}

// isSameResource takes nil for a resource that does not exist.
func isSameResource(a, b *kube.Resource) bool {
	if a == nil || b == nil {
		return a == b
	}
	return a.Metadata == b.Metadata && reflect.DeepEqual(a.Status, b.Status)
}
