package input

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/kube"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

// ReturnResource is the result of looking for NAME-return, the resource that a failback creates beside kmm2/NAME.
type ReturnResource struct {
	Reference string
	Resource  *kube.Resource // nil if it does not exist, or could not be read
	// Err says why it is unknown whether it exists. That ends no command, since a Role may cover only the named resource.
	Err error
}

// FindReturnResources looks for the return resource of each named one, unless that was named too.
func FindReturnResources(ctx context.Context, named []*kube.Resource) (found []ReturnResource) {
	for _, r := range named {
		isPartner := func(other *kube.Resource) bool {
			return other.Metadata.Name == mm2.ReturnName(r.Metadata.Name) || r.Metadata.Name == mm2.ReturnName(other.Metadata.Name)
		}
		if slices.ContainsFunc(named, isPartner) {
			continue
		}
		back := ReturnResource{Reference: mm2.ReturnName(r.Reference)}
		back.Resource, back.Err = r.Client.Resource(ctx, back.Reference)
		if failure, ok := errors.AsType[*kube.Error](back.Err); ok && failure.Reason == kube.NotFound {
			back.Err = nil
		}
		found = append(found, back)
	}
	return found
}

// addReturnResources loads the return resources. One counts as named only if --flow asks for a flow that no other
// resource has, so that finding it makes no choice of a flow ambiguous.
func (l *LoadedFiles) addReturnResources() error {
	for i, back := range l.ReturnResources {
		if back.Resource == nil {
			continue
		}
		loaded, err := loader.LoadExact(loader.File{Name: back.Reference, Bytes: back.Resource.YAML}, l.Version)
		if err != nil {
			l.ReturnResources[i].Err = err
			continue
		}
		isOnlyHere := func(name string) bool {
			return findFlow(l.Strimzi, name) == nil && findFlow(loaded.Strimzi, name) != nil
		}
		if !slices.ContainsFunc(l.Flows, isOnlyHere) {
			l.returnDeployments = append(l.returnDeployments, loaded.Strimzi...)
			continue
		}
		l.Resources = append(l.Resources, back.Resource)
		if err := l.addConfiguration(loader.File{Name: back.Reference, Bytes: back.Resource.YAML}); err != nil {
			return err
		}
	}
	return nil
}

// OppositeInOtherResource returns the opposite of a flow, and its deployment, if that is a return resource or one that
// --flow does not select. Otherwise both are nil.
func (l *LoadedFiles) OppositeInOtherResource(f *conf.Flow) (*conf.Flow, *conf.Deployment) {
	name := mm2.FlowID{Source: f.Target, Target: f.Source}.String()
	if _, isMerged := l.Deployment.Flow(name); isMerged {
		return nil, nil
	}
	for _, d := range slices.Concat(l.Strimzi, l.returnDeployments) {
		if opposite, ok := d.Flow(name); ok {
			return opposite, d
		}
	}
	return nil, nil
}

// FindStrimziFlow returns a flow of any resource, whether named or found, or nil.
func (l *LoadedFiles) FindStrimziFlow(name string) *conf.Flow {
	return findFlow(slices.Concat(l.Strimzi, l.returnDeployments), name)
}

func findFlow(deployments []*conf.Deployment, name string) *conf.Flow {
	for _, d := range deployments {
		if f, ok := d.Flow(name); ok {
			return f
		}
	}
	return nil
}

// AllResources returns the resources that were read from Kubernetes, whether named or found.
func (l *LoadedFiles) AllResources() []*kube.Resource {
	all := slices.Clone(l.Resources)
	for _, back := range l.ReturnResources {
		if back.Resource != nil && !slices.Contains(all, back.Resource) {
			all = append(all, back.Resource)
		}
	}
	return all
}

// resourceNames returns the names of all resources that mm2doctor asks for, whether or not they exist.
func (l *LoadedFiles) resourceNames() (names []string) {
	names = lists.Map(l.Resources, func(r *kube.Resource) string { return r.Metadata.Name })
	for _, back := range l.ReturnResources {
		if _, name, _ := strings.Cut(back.Reference, "/"); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}
