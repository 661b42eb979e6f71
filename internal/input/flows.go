package input

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/internal/topology"
)

// ParseFlowFlag parses a --flow value, a:b or a->b, and returns a->b. A shell turns an unquoted a->b into "a-", which gets its own error
// message.
func ParseFlowFlag(s string) (string, error) {
	if a, b, ok := strings.Cut(s, "->"); ok && a != "" && b != "" {
		return s, nil
	}
	if strings.HasSuffix(s, "-") {
		return "", problem.Usagef("--flow %s: the shell treated the rest of the value as a redirection; quote it ('a->b') or use a:b", s)
	}
	if a, b, ok := strings.Cut(s, ":"); ok && a != "" && b != "" && !strings.Contains(b, ":") {
		return a + "->" + b, nil
	}
	return "", problem.Usagef("--flow %s: must be SOURCE:TARGET, the two aliases", s)
}

// FormatFlowFlag writes the flow a->b as a:b, which needs no quoting in a shell.
func FormatFlowFlag(name string) string {
	id := mm2.ParseFlowID(name)
	return mm2.FlowID{Source: cmp.Or(id.Source, "?"), Target: cmp.Or(id.Target, "?")}.FlagValue()
}

// SelectedFlows returns the flows named by --flow, or else all enabled flows. If a named flow is disabled, or none is enabled, it returns
// an UnresolvedFlow that says why.
func (l *LoadedFiles) SelectedFlows() ([]*conf.Flow, *snapshot.UnresolvedFlow, error) {
	if len(l.Flows) == 0 {
		flows := l.Deployment.EnabledFlows()
		if len(flows) == 0 {
			out := &snapshot.UnresolvedFlow{
				Code:  int(codes.FlowNotFound),
				Slug:  slugs.FlowNotEnabled,
				Cause: "no flow is enabled in " + l.MainFileName,
				Fix:   "Enable the flow: " + exampleFlowName(l.Deployment) + ".enabled = true",
			}
			if len(l.Strimzi) > 0 {
				out.Mode, out.Fix = mm2.ModeStrimzi, "Add a mirror with a sourceConnector and a checkpointConnector to spec.mirrors."
			}
			if n := len(l.Deployment.Problems); n > 0 { // a configuration error that leaves no flows is always last in Problems
				p := l.Deployment.Problems[n-1]
				out.Cause, out.Fix = p.Error(), p.Fix
			}
			return nil, out, nil
		}
		return flows, nil, nil
	}
	var out []*conf.Flow
	for _, name := range l.Flows {
		f, ok := l.Deployment.Flow(name)
		switch {
		case !ok:
			all := lists.Map(l.Deployment.Flows, (*conf.Flow).Name)
			return nil, nil, NewUnknownFlowError(name, l.MainFileName, all)
		case !f.Enabled && f.StrimziMirror != nil:
			at := fmt.Sprintf("spec.mirrors[%d]", f.StrimziMirror.Index)
			return nil, &snapshot.UnresolvedFlow{
				Code:  int(codes.FlowNotFound),
				Slug:  slugs.FlowNotEnabled,
				Mode:  mm2.ModeStrimzi,
				Flow:  name,
				Cause: fmt.Sprintf("%s of %s has neither a sourceConnector nor a checkpointConnector, so flow %s does not run", at, l.MainFileName, name),
				Fix:   "Add sourceConnector and checkpointConnector to " + at + ".",
			}, nil
		case !f.Enabled && len(hopsBetween(l.Deployment, f)) > 0:
			hops := hopsBetween(l.Deployment, f)
			return nil, &snapshot.UnresolvedFlow{
				Code:  int(codes.FlowNotFound),
				Slug:  slugs.FlowNotEnabled,
				Mode:  mm2.ModeKafka,
				Flow:  name,
				Cause: fmt.Sprintf("%s is not enabled in %s; %s reaches %s through other clusters", name, l.MainFileName, f.Source, f.Target),
				Fix:   "Select each flow on the way: --flow " + strings.Join(hops, " --flow "),
			}, nil
		case !f.Enabled:
			hint := ""
			if slices.ContainsFunc(l.Deployment.Flows, func(o *conf.Flow) bool { return o.Enabled && o.Source == f.Target && o.Target == f.Source }) {
				hint = ". Did you mean the enabled flow, --flow " + f.Target + ":" + f.Source + "?"
			}
			return nil, &snapshot.UnresolvedFlow{
				Code:  int(codes.FlowNotFound),
				Slug:  slugs.FlowNotEnabled,
				Flow:  name,
				Cause: fmt.Sprintf("%s is not enabled in %s; in dedicated mode a flow runs only with %s.enabled = true%s", name, l.MainFileName, name, hint),
				Fix:   name + ".enabled = true",
				File:  l.MainFileName,
				Key:   name + ".enabled",
				Value: "true",
			}, nil
		}
		out = append(out, f)
	}
	return out, nil, nil
}

// hopsBetween returns the shortest path of enabled flows from the source of f to its target, as values of --flow, or nil.
func hopsBetween(d *conf.Deployment, f *conf.Flow) (hops []string) {
	graph := topology.New(d.EnabledFlows(), func(f *conf.Flow) topology.Ends { return topology.Ends{Source: f.Source, Target: f.Target} })
	anyTopic := func(*conf.Flow, string) (string, bool) { return "", true }
	for _, route := range graph.Downstream(topology.Place{Cluster: f.Source}, anyTopic) {
		if route.To.Cluster != f.Target {
			continue
		}
		for _, hop := range route.Hops {
			hops = append(hops, mm2.FlowID{Source: hop.Flow.Source, Target: hop.Flow.Target}.FlagValue())
		}
		break
	}
	return hops
}

func exampleFlowName(s *conf.Deployment) string {
	if len(s.Flows) > 0 {
		return s.Flows[0].Name()
	}
	return "SOURCE->TARGET"
}

func NewUnknownFlowError(name, where string, all []string) error {
	all = sorted.Set(all)
	if near := finding.SimilarNames(all, name); len(near) > 0 {
		others := slices.DeleteFunc(all, func(f string) bool { return slices.Contains(near, f) })
		all = append(near, others...)
	}
	what := "It defines no flows."
	if len(all) > 0 {
		flags := lists.Map(all, func(f string) string { return "--flow " + finding.ShellQuote(FormatFlowFlag(f)) })
		what = "Use " + strings.Join(flags, " or ")
	}
	return problem.Usagef("there is no flow %s in %s. %s", FormatFlowFlag(name), where, what)
}

// NewUnresolvedFlowError converts the reason why a flow was not found into a usage error, for commands that cannot run without the flow.
func NewUnresolvedFlowError(p *snapshot.UnresolvedFlow) error {
	if strings.Contains(p.Cause, p.Fix) { // in a snapshot file, Cause may already include the text of Fix
		return problem.Usagef("%s", p.Cause)
	}
	return problem.New(problem.Usage, 0, p.Cause, lowerFirst(p.Fix))
}

func lowerFirst(s string) string {
	if len(s) > 1 && s[0] >= 'A' && s[0] <= 'Z' && s[1] >= 'a' && s[1] <= 'z' {
		return strings.ToLower(s[:1]) + s[1:]
	}
	return s
}
