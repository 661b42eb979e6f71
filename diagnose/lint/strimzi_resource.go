package lint

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

// strimziGroup is Strimzi's API group. Other vendors use the same schema in their own groups, and may extend it.
const strimziGroup = "kafka.strimzi.io/"

// checkAPIVersion reports an API version that KafkaMirrorMaker2 never had, such as v1beta1. The valid ones are v1alpha1 (Strimzi 0.17 to 0.22),
// v1beta2 (0.23 to 0.51) and v1 (since 0.49).
func (l *linter) checkAPIVersion(s *setup) {
	f := s.resource.Field("apiVersion")
	version, ok := strings.CutPrefix(s.resource.AtPath("apiVersion").ScalarText(), strimziGroup)
	if !ok || isUnresolved(version) || slices.Contains([]string{"v1alpha1", "v1beta2", "v1"}, version) {
		return
	}
	l.add(draft{slug: slugs.StrimziUnknownField, severity: finding.Error,
		at: location{s.file, f.Line, f.Column, "apiVersion"},
		cause: fmt.Sprintf("KafkaMirrorMaker2 has no API version %s: Strimzi serves v1alpha1 up to 0.22, "+
			"v1beta2 from 0.23 to 0.51, and v1 from 0.49 on.", printable(version)),
		consequence: "Kubernetes does not recognize the resource.",
		fixes:       s.textOnlyFix("Use apiVersion: kafka.strimzi.io/v1beta2, or v1 with its fields.")})
}

func (l *linter) checkFieldTypes(s *setup) {
	spec := s.resource.AtPath("spec")
	bad := func(f *confdoc.Field, path, fix, format string, args ...any) {
		l.add(draft{slug: slugs.MalformedValue, severity: finding.Error, at: location{s.file, f.Line, f.Column, path},
			cause: fmt.Sprintf(format, args...), consequence: "Kubernetes rejects the resource.",
			fixes: s.textOnlyFix("%s", fix)})
	}
	// want reports a field of n that has the wrong type. It skips template placeholders, which may render to any type.
	want := func(n *confdoc.Node, path, name string, kind confdoc.NodeKind) *confdoc.Field {
		f := n.Field(name)
		if f == nil || f.Value.IsKind(confdoc.NullNode) || f.Value.IsScalar() && loader.FindPlaceholder(f.Value.ScalarText()) != "" {
			return nil
		}
		if v := f.Value; kind != confdoc.MapNode && v.IsKind(confdoc.MapNode) && len(v.Fields) == 1 &&
			v.Fields[0].Value.IsKind(confdoc.NullNode) { // a {NAME} placeholder parses as a map
			l.recordPlaceholder(location{s.file, v.Line, v.Column, path + name})
			return nil
		}
		if !f.Value.IsKind(kind) {
			fix := map[confdoc.NodeKind]string{confdoc.StringNode: "Use one quoted string; separate list items with commas inside it.", confdoc.NumberNode: "Use a number without quotes.",
				confdoc.BoolNode: "Use true or false without quotes.", confdoc.MapNode: "Nest fields under it.",
				confdoc.ListNode: "Begin each entry with a hyphen."}[kind]
			bad(f, path+name, fix, "%s is a %s, but must be a %s.", name, f.Value.Kind, kind)
			return nil
		}
		return f
	}
	cluster := func(n *confdoc.Node, path string) {
		want(n, path, "alias", confdoc.StringNode)
		want(n, path, "bootstrapServers", confdoc.StringNode)
		want(n, path, "config", confdoc.MapNode)
		want(n, path, "tls", confdoc.MapNode)
		if want(n, path, "authentication", confdoc.MapNode) != nil {
			l.checkAuthenticationType(s, n.AtPath("authentication").Field("type"), path)
		}
	}
	want(spec, "spec.", "version", confdoc.StringNode)
	want(spec, "spec.", "connectCluster", confdoc.StringNode)
	want(spec, "spec.", "replicas", confdoc.NumberNode)
	want(spec, "spec.", "clusters", confdoc.ListNode)
	want(spec, "spec.", "mirrors", confdoc.ListNode)
	want(spec, "spec.", "target", confdoc.MapNode)
	for i, c := range spec.AtPath("clusters").ListItems() {
		cluster(c, fmt.Sprintf("spec.clusters[%d].", i))
	}
	cluster(spec.AtPath("target"), "spec.target.")
	for i, m := range spec.AtPath("mirrors").ListItems() {
		path := fmt.Sprintf("spec.mirrors[%d].", i)
		for _, name := range []string{"sourceCluster", "targetCluster", "topicsPattern", "topicsExcludePattern",
			"topicsBlacklistPattern", "groupsPattern", "groupsExcludePattern", "groupsBlacklistPattern"} {
			want(m, path, name, confdoc.StringNode)
		}
		want(m, path, "source", confdoc.MapNode)
		cluster(m.AtPath("source"), path+"source.")
		for _, name := range []string{"sourceConnector", "checkpointConnector", "heartbeatConnector"} {
			if want(m, path, name, confdoc.MapNode) == nil {
				continue
			}
			c, path := m.AtPath(name), path+name+"."
			want(c, path, "config", confdoc.MapNode)
			want(c, path, "pause", confdoc.BoolNode)
			if f := want(c, path, "tasksMax", confdoc.NumberNode); f != nil {
				if n, err := strconv.Atoi(f.Value.ScalarText()); err != nil || n < 1 {
					bad(f, path+"tasksMax", "Use an integer of 1 or more.",
						"tasksMax is %s, but must be at least 1.", f.Value.ScalarText())
				}
			}
			if f := want(c, path, "state", confdoc.StringNode); f != nil &&
				!slices.Contains([]string{"running", "paused", "stopped"}, f.Value.ScalarText()) {
				bad(f, path+"state", "Use running, paused or stopped.",
					"%q is not one of running, paused, stopped.", printable(f.Value.ScalarText()))
			}
		}
	}
	spec.Walk(func(at []string, f confdoc.Field) {
		if f.Duplicate && !slices.ContainsFunc(at[:len(at)-1], func(p string) bool {
			return strings.HasSuffix(p, "Connector")
		}) {
			l.add(draft{slug: slugs.DuplicateKey, severity: finding.Warning,
				at:    location{s.file, f.Line, f.Column, "spec." + strings.Join(at, ".")},
				cause: fmt.Sprintf("%s is set again further down; unless kubectl rejects the duplicate, the last one is used.", f.Key), fixes: s.textOnlyFix("Merge the two.")})
		}
	})
}

// checkAuthenticationType reports an authentication type that the API version does not support. API version v1 dropped oauth.
func (l *linter) checkAuthenticationType(s *setup, f *confdoc.Field, path string) {
	api, ok := strings.CutPrefix(s.resource.AtPath("apiVersion").ScalarText(), strimziGroup)
	if f == nil || !ok || !f.Value.IsScalar() || isUnresolved(f.Value.ScalarText()) {
		return
	}
	types := []string{"tls", "scram-sha-256", "scram-sha-512", "plain", "oauth", "custom"}
	if api == "v1" {
		types = []string{"tls", "scram-sha-256", "scram-sha-512", "plain", "custom"}
	}
	if slices.Contains(types, f.Value.ScalarText()) {
		return
	}
	fix := "Use one of " + strings.Join(types, ", ") + "."
	if f.Value.ScalarText() == "oauth" {
		fix = "Use type: custom with sasl: true, and put the authentication settings under config."
	}
	l.add(draft{slug: slugs.MalformedValue, severity: finding.Error,
		at: location{s.file, f.Line, f.Column, path + "authentication.type"},
		cause: fmt.Sprintf("%q is not one of %s, the types that %s of the resource supports.", printable(f.Value.ScalarText()),
			strings.Join(types, ", "), api), consequence: "Kubernetes rejects the resource.", fixes: s.textOnlyFix("%s", fix)})
}

func (l *linter) reportResourceProblems(s *setup) {
	l.checkResourceStatus(s)
	if len(s.Problems) == 0 {
		return
	}
	columns := columnsOf(s.resource)
	for _, p := range s.Problems {
		at := location{file: s.file, line: p.Line, col: max(columns[p.Line], 1), key: p.Key}
		switch {
		case p.Kind == conf.UnknownAlias && !s.partial[s.file]:
			l.add(draft{slug: slugs.UnknownAliasInFlow, severity: finding.Error, at: at, cause: sentence(p.Reason),
				consequence: "The operator rejects the resource.", fixes: s.textOnlyFix("%s", sentence(p.Fix))})
		case p.Kind == conf.DuplicateEntry:
			l.add(draft{slug: slugs.DuplicateKey, severity: finding.Error, at: at, cause: sentence(p.Summary + ": " + p.Reason),
				consequence: "The operator rejects the resource, or one of the two replaces the other.",
				fixes:       s.textOnlyFix("%s", sentence(p.Fix))})
		case p.Kind == conf.EmptyMirrorList && s.resource.AtPath("spec", "mirrors") != nil &&
			len(s.resource.AtPath("spec", "mirrors").ListItems()) == 0 && !s.partial[s.file]:
			f := s.resource.AtPath("spec").Field("mirrors")
			l.add(draft{slug: slugs.StrimziMissingField, severity: finding.Warning,
				at:    location{s.file, f.Line, f.Column, "spec.mirrors"},
				cause: "spec.mirrors is empty, so nothing is replicated.",
				fixes: s.textOnlyFix("Add an entry with the source and its connectors.")})
		}
	}
}

func columnsOf(n *confdoc.Node) map[int]int {
	out := map[int]int{}
	n.Walk(func(_ []string, f confdoc.Field) {
		if out[f.Line] == 0 {
			out[f.Line] = f.Column
		}
	})
	return out
}

// checkResourceStatus reports why the operator has not applied a resource that was exported with its status.
func (l *linter) checkResourceStatus(s *setup) {
	add := func(at *confdoc.Node, key, cause, consequence, fix string) {
		l.add(draft{slug: slugs.StrimziNotReady, severity: finding.Warning, at: location{s.file, at.Line, at.Column, key},
			cause: cause, consequence: consequence, fixes: s.textOnlyFix("%s", fix)})
	}
	for _, condition := range s.resource.AtPath("status", "conditions").ListItems() {
		message := strings.Join(strings.Fields(condition.AtPath("message").ScalarText()), " ")
		switch kind := condition.AtPath("type").ScalarText(); {
		case !strings.EqualFold(condition.AtPath("status").ScalarText(), "true"):
		case kind == "NotReady" && message != "":
			add(condition, "status.conditions", "The operator reports the resource as NotReady: "+sentence(printable(mm2.RedactInvalidValue(message))),
				"Its latest changes are not in effect, and the connectors may not be running.",
				"Correct what the message names. If it names no setting, the pods' log has the cause.")
		case kind == "ReconciliationPaused":
			add(condition, "status.conditions", "Reconciliation of the resource is paused.", "The operator applies no change and no fix.",
				"Remove the annotation strimzi.io/pause-reconciliation.")
			return
		}
	}
	seen, current := s.resource.AtPath("status", "observedGeneration"), s.resource.AtPath("metadata", "generation")
	if seen.IsScalar() && current.IsScalar() && seen.ScalarText() != current.ScalarText() {
		add(seen, "status.observedGeneration",
			fmt.Sprintf("The operator has processed generation %s of the resource, but not yet the current one, %s.",
				printable(seen.ScalarText()), printable(current.ScalarText())),
			"The latest change is not in effect.", "Wait for the operator. If that takes more than a few minutes, read its log.")
	}
}
