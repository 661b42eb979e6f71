package cutovercmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/kube"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/operations"
)

// completeStrimziInput adds to a request what its session does not show about KafkaMirrorMaker2 resources: which are
// paused, and the flow in the opposite direction. Strimzi needs a second resource for that flow. It may be one that
// --flow does not select, or the one that the steps of a failback have created.
func (o *cutoverOptions) completeStrimziInput(ctx context.Context, q *cutover.Request) error {
	flows := slices.Clone(q.Session.Flows())
	usesStrimzi := slices.ContainsFunc(flows, func(f snapshot.Flow) bool { return f.Resource != nil })
	if !usesStrimzi || !q.Session.IsLive() || o.SourceLost {
		return nil
	}
	for _, arg := range o.Files {
		// Standard input and pipes can be read only once, and a file may be no resource.
		info, statErr := os.Stat(arg)
		if kube.IsReference(arg) {
			if err := o.addResource(ctx, q, arg); err != nil {
				return err
			}
		} else if statErr == nil && info.Mode().IsRegular() {
			_ = o.addResource(ctx, q, arg)
		}
	}
	for _, f := range flows {
		back, isMissing := operations.ReturnFlowToCreate(q.Session, mm2.FlowID{Source: f.Target, Target: f.Source})
		if isMissing && back.Resource != nil && back.Resource.Live != nil {
			o.lookForReturnResource(ctx, q, "kmm2/"+back.Resource.Name)
		}
	}
	if len(flows) == 1 && q.Planning.Flow == "" {
		q.Planning.Flow = flows[0].Name() // a flow that was added must not make the choice ambiguous
	}
	return nil
}

// lookForReturnResource adds the resource if it exists. A Role may allow reading only the resource that the user has
// named, so a failure is no error.
func (o *cutoverOptions) lookForReturnResource(ctx context.Context, q *cutover.Request, reference string) {
	err := o.addResource(ctx, q, reference)
	failure, _ := errors.AsType[*kube.Error](err)
	switch {
	case err == nil:
		fmt.Fprintf(o.Streams.Err, "note: %s exists, and is read too\n", reference)
	case failure != nil && failure.Reason == kube.NotFound:
	case o.Reverse:
		fmt.Fprintf(o.Streams.Err, "note: if %s exists, the steps that created it are printed again, and must not be "+
			"repeated: %v\n", reference, err)
	}
}

// addResource reads one argument. It notes its paused resources, and adds those of its flows to the session that are
// the opposite of one that the session has.
func (o *cutoverOptions) addResource(ctx context.Context, q *cutover.Request, arg string) error {
	options := input.Options{Files: []string{arg}, MM2Version: o.MM2Version}
	if kube.IsReference(arg) {
		options.Kubernetes.Client = q.Session.KubernetesScope()
	}
	loaded, err := input.Load(ctx, options)
	if err != nil {
		return err
	}
	for _, file := range loaded.Configs {
		q.PausedResources = append(q.PausedResources, kube.PausedResources(file.Bytes)...)
	}
	q.Session.AddOppositeFlows(loaded, arg, options.Kubernetes.Context)
	return nil
}
