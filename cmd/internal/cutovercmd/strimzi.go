package cutovercmd

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/shell"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/cutover/request"
)

// completeStrimziInput makes a request read the flow in the opposite direction, for which Strimzi needs a second resource.
func (o *cutoverOptions) completeStrimziInput(q *request.Request) {
	flows := q.Session.Flows()
	usesStrimzi := slices.ContainsFunc(flows, func(f snapshot.Flow) bool { return f.Resource != nil })
	if !usesStrimzi || !q.Session.IsLive() || o.SourceLost {
		return
	}
	if len(flows) == 1 && q.Planning.Flow == "" {
		q.Planning.Flow = flows[0].Name() // a flow that is added must not make the choice ambiguous
	}
	q.Session.IncludeOppositeResources()
	for _, back := range q.Session.ReturnResources() {
		switch {
		case back.Err == nil && back.Resource != nil:
			o.Streams.Notef("%s exists, and is read too", back.Reference)
		case back.Err != nil && o.Reverse:
			o.Streams.Notef("if %s exists, the steps that created it are printed again, and must not be "+
				"repeated: %v", back.Reference, back.Err)
		}
	}
}

// exportCommand returns a command that prints the flows' KafkaMirrorMaker2 resources, with those that a failback creates
// if they exist by then. It is empty unless all are in one namespace.
func exportCommand(flows []snapshot.Flow) string {
	flows = slices.DeleteFunc(flows, func(f snapshot.Flow) bool { return f.Resource == nil })
	var names []string
	for _, f := range flows {
		if f.Resource.Namespace != flows[0].Resource.Namespace {
			return ""
		}
		names = append(names, f.Resource.Name)
		if !strings.HasSuffix(f.Resource.Name, mm2.ReturnName("")) {
			names = append(names, mm2.ReturnName(f.Resource.Name))
		}
	}
	if len(names) == 0 {
		return ""
	}
	slices.Sort(names)
	resource := flows[0].Resource
	kind := "kafkamirrormaker2s." + path.Base(cmp.Or(resource.APIVersion, "v1beta2")) + ".kafka.strimzi.io"
	args := append(cmdline.AppendFlag(slices.Compact(names), "-n", resource.Namespace), "--ignore-not-found", "-o", "yaml")
	return "kubectl get " + shell.Quote(kind) + " \\\n  " + cmdline.ShellLine(args)
}
