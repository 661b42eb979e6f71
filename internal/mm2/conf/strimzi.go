package conf

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// StrimziMirror identifies one entry of spec.mirrors in a KafkaMirrorMaker2 resource, so that a fix can patch it.
type StrimziMirror struct {
	APIVersion, Namespace, Name string // from the resource; an empty namespace means the current one
	Index                       int    // index in spec.mirrors
	// ExistingPaths lists the resource's fields that a suggested patch need not create. It covers each connector (such as sourceConnector),
	// the connector's config and pause fields, and the config of the cluster at ConnectClusterPath.
	ExistingPaths []string
	// ConnectClusterAlias names the cluster that the Connect worker uses: spec.connectCluster, or spec.target in Strimzi's v1 API.
	// ConnectClusterPath is the path of that cluster's entry, such as spec.target or spec.clusters[1].
	ConnectClusterAlias, ConnectClusterPath string

	Marks     ResourceMarks
	Unapplied []UnappliedSpec
}

// isV1 reports whether apiVersion is v1 (Strimzi 0.49 and later), which has one spec.target and a source in each mirror.
func isV1(apiVersion string) bool { return strings.HasSuffix(apiVersion, "/v1") }

// kindMirrorMaker2 is Strimzi's resource kind. Other vendors use the same kind and schema in their own API groups.
const kindMirrorMaker2 = "KafkaMirrorMaker2"

func ContainsMirrorMaker2Resource(docs []confdoc.Doc) bool {
	return slices.ContainsFunc(confdoc.TopLevelObjects(docs), IsMirrorMaker2Resource)
}

func IsMirrorMaker2Resource(n *confdoc.Node) bool {
	return n.AtPath("kind").ScalarText() == kindMirrorMaker2
}

// ParseStrimzi parses the KafkaMirrorMaker2 resources in a YAML or JSON file and resolves each as the Strimzi operator does. If v is zero,
// each resource's own version is used. Problems within a resource are recorded in its result rather than returned as the error.
func ParseStrimzi(name string, b []byte, v mm2.Version) ([]*Deployment, error) {
	docs, err := confdoc.ParseJSONOrYAML(name, b)
	if err != nil {
		return nil, err
	}
	var out []*Deployment
	var others []string
	for _, n := range confdoc.TopLevelObjects(docs) {
		if IsMirrorMaker2Resource(n) {
			out = append(out, ResolveStrimziResource(name, n, v))
		} else if k := n.AtPath("kind").ScalarText(); k != "" {
			others = append(others, k)
		}
	}
	if len(out) > 0 {
		return out, nil
	}
	e := &Error{File: name, Summary: "no KafkaMirrorMaker2 resource", Reason: "the file does not contain one",
		Fix: "pass the resource, for example from: kubectl get kafkamirrormaker2s.v1beta2.kafka.strimzi.io NAME -o yaml " +
			"(v1 from Strimzi 1.0 on)"}
	if len(others) > 0 {
		slices.Sort(others)
		e.Reason = "the file contains " + strings.Join(slices.Compact(others), ", ")
	}
	return nil, e
}

// MergeDeployments combines several resolved resources. It fails if an alias has two different addresses or a flow is defined twice.
func MergeDeployments(all []*Deployment) (*Deployment, error) {
	if len(all) == 1 {
		return all[0], nil
	}
	out := &Deployment{File: all[0].File, Version: all[0].Version, DeclaredVersion: all[0].DeclaredVersion}
	for _, d := range all {
		if d.DeclaredVersion != out.DeclaredVersion || d.Version.Compare(out.Version) != 0 {
			out.DeclaredVersion, out.Version = "", mm2.Version{}
		}
		for _, c := range d.Clusters {
			i := slices.IndexFunc(out.Clusters, func(o Cluster) bool { return o.Alias == c.Alias })
			if i < 0 {
				out.Clusters = append(out.Clusters, c)
				continue
			}
			if o := out.Clusters[i]; o.Bootstrap.Value != c.Bootstrap.Value {
				return nil, &Error{File: c.Bootstrap.File, Line: c.Bootstrap.Line,
					Summary: "two clusters have the alias " + c.Alias,
					Reason: fmt.Sprintf("%s has %s, and %s has %s", o.Bootstrap.Origin(), strings.Join(o.PrintableServers(), ","),
						c.Bootstrap.Origin(), strings.Join(c.PrintableServers(), ",")),
					Fix: "choose one with --flow, or pass the resources one at a time"}
			}
		}
		for _, f := range d.Flows {
			if other, ok := out.Flow(f.Name()); ok {
				return nil, &Error{File: f.file(), Summary: "the flow " + f.Name() + " is defined in two resources",
					Reason: other.StrimziMirror.Name + " and " + f.StrimziMirror.Name + " both define it",
					Fix:    "pass only the resource that you want"}
			}
			out.Flows = append(out.Flows, f)
		}
		out.Warnings, out.Problems = append(out.Warnings, d.Warnings...), append(out.Problems, d.Problems...)
	}
	return out, nil
}

func (f *Flow) file() string {
	e, _ := f.SettingOrDefault(f.namingConnector(), "source.cluster.alias")
	return e.File
}

// imageVersion extracts the Kafka version from a Strimzi image tag such as 0.45.0-kafka-3.9.0.
var imageVersion = lazy.MustCompile(`[:-]kafka-([0-9][\w.+-]*)$`)

// declaredVersion returns the Kafka version that a resource declares. spec.image overrides spec.version; an unrecognized image tag yields "".
func declaredVersion(spec *confdoc.Node) string {
	image := spec.AtPath("image").ScalarText()
	if m := imageVersion.FindStringSubmatch(image); m != nil {
		return m[1]
	}
	if image != "" {
		return ""
	}
	return spec.AtPath("version").ScalarText()
}

// resourceResolver derives each flow's effective settings from a KafkaMirrorMaker2 resource.
type resourceResolver struct {
	file       string
	setup      *Deployment
	spec       *confdoc.Node
	version    mm2.Version
	baseMirror StrimziMirror // the fields common to all spec.mirrors entries
}

// ResolveStrimziResource resolves a KafkaMirrorMaker2 resource as the Strimzi operator does. If v is zero, the resource's own version is used.
func ResolveStrimziResource(file string, n *confdoc.Node, v mm2.Version) *Deployment {
	spec := n.AtPath("spec")
	r := &resourceResolver{
		file:    file,
		spec:    spec,
		version: v,
		setup:   &Deployment{File: file, DeclaredVersion: declaredVersion(spec)},
		baseMirror: StrimziMirror{
			APIVersion: n.AtPath("apiVersion").ScalarText(),
			Namespace:  n.AtPath("metadata", "namespace").ScalarText(),
			Name:       n.AtPath("metadata", "name").ScalarText(),
			Marks:      marksOf(n.AtPath("metadata")),
			Unapplied:  FindUnappliedSpec(n),
		},
	}
	if r.version.IsZero() {
		r.version, _ = mm2.ParseVersion(r.setup.DeclaredVersion)
	}
	r.setup.Version = r.version
	r.warnOfDuplicateKeys(n)
	if isV1(r.baseMirror.APIVersion) || hasV1Layout(spec) {
		r.resolveV1()
	} else {
		r.resolveV1beta2()
	}
	if len(r.setup.Flows) == 0 && len(r.setup.Problems) == 0 {
		r.addProblem(n, "no mirror", "spec.mirrors of "+r.baseMirror.Name+" is empty",
			"add an entry with the source and its connectors").Kind = EmptyMirrorList
	}
	return r.setup
}

// hasV1Layout reports whether a v1beta2 resource uses spec.target and a source in each mirror. A migration to that
// layout may have left spec.clusters behind.
func hasV1Layout(spec *confdoc.Node) bool {
	lacksSource := func(mirror *confdoc.Node) bool { return mirror.AtPath("source") == nil }
	return spec.AtPath("target").IsKind(confdoc.MapNode) &&
		(spec.AtPath("clusters") == nil || !slices.ContainsFunc(spec.AtPath("mirrors").ListItems(), lacksSource))
}

func (r *resourceResolver) warnOfDuplicateKeys(n *confdoc.Node) {
	n.Walk(func(path []string, f confdoc.Field) {
		if f.Duplicate {
			key := strings.Join(path, ".")
			r.setup.Warnings = append(r.setup.Warnings,
				Warning{Kind: DuplicateKey, File: r.file, Line: f.Line, Column: f.Column, Key: key,
					Text: key + " is set again further down; only the last one is used"})
		}
	})
}

func (r *resourceResolver) addProblem(at *confdoc.Node, what, why, next string) *Error {
	e := &Error{File: r.file, Summary: what, Reason: why, Fix: next}
	if at != nil {
		e.Line = at.Line
	}
	r.setup.Problems = append(r.setup.Problems, e)
	return e
}

func (r *resourceResolver) resolveV1() {
	target := resourceCluster{r.spec.AtPath("target"), "spec.target", r.spec.AtPath("target", "alias").ScalarText()}
	if target.alias == "" {
		r.addProblem(r.spec, "no target", "spec.target.alias is missing, which v1 of the resource requires",
			"add spec.target with alias and bootstrapServers")
		return
	}
	r.addCluster(target)
	r.baseMirror.ConnectClusterAlias, r.baseMirror.ConnectClusterPath = target.alias, target.path
	for i, m := range r.spec.AtPath("mirrors").ListItems() {
		path := fmt.Sprintf("spec.mirrors[%d]", i)
		source := resourceCluster{m.AtPath("source"), path + ".source", m.AtPath("source", "alias").ScalarText()}
		if source.alias == "" {
			r.addProblem(m, "a mirror without a source",
				path+".source.alias is missing, which v1 of the resource requires",
				"add the source with alias and bootstrapServers")
			continue
		}
		r.addCluster(source)
		r.addMirror(m, i, source, target, target)
	}
}

func (r *resourceResolver) resolveV1beta2() {
	byAlias := map[string]resourceCluster{}
	for i, c := range r.spec.AtPath("clusters").ListItems() {
		rc := resourceCluster{c, fmt.Sprintf("spec.clusters[%d]", i), c.AtPath("alias").ScalarText()}
		if rc.alias == "" {
			r.addProblem(c, "a cluster without an alias", rc.path+".alias is missing", "add the alias")
			continue
		}
		byAlias[rc.alias] = rc
		r.addCluster(rc)
	}
	connect := r.spec.AtPath("connectCluster")
	r.baseMirror.ConnectClusterAlias, r.baseMirror.ConnectClusterPath = connect.ScalarText(), byAlias[connect.ScalarText()].path
	for i, m := range r.spec.AtPath("mirrors").ListItems() {
		ends := [2]resourceCluster{}
		ok := true
		for j, key := range []string{"sourceCluster", "targetCluster"} {
			alias := m.AtPath(key).ScalarText()
			if ends[j], ok = byAlias[alias]; !ok {
				at := m
				if x := m.AtPath(key); x != nil {
					at = x
				}
				e := r.addProblem(at, "a mirror refers to an unknown cluster",
					fmt.Sprintf("spec.mirrors[%d].%s is %q, but spec.clusters has %s", i, key, alias,
						strings.Join(r.aliases(), ", ")), "use one of these aliases")
				if alias != "" { // an empty alias is reported as a missing field instead
					e.Kind, e.Key = UnknownAlias, fmt.Sprintf("spec.mirrors[%d].%s", i, key)
				}
				break
			}
		}
		if !ok {
			continue
		}
		if r.baseMirror.ConnectClusterAlias != ends[1].alias && !sameAddress(byAlias[r.baseMirror.ConnectClusterAlias].node, ends[1].node) {
			r.setup.Warnings = append(r.setup.Warnings, r.connectClusterWarning(i, ends[1].alias))
		}
		worker, known := byAlias[r.baseMirror.ConnectClusterAlias]
		if !known {
			worker = ends[1]
		}
		r.addMirror(m, i, ends[0], ends[1], worker)
	}
}

// connectClusterWarning warns that spec.connectCluster is not the target of spec.mirrors[index]. If another mirror does target that cluster,
// the suggested fix is to move spec.mirrors[index] to a resource of its own.
func (r *resourceResolver) connectClusterWarning(index int, target string) Warning {
	n := Warning{Kind: ConnectClusterNotTarget, File: r.file, Key: "spec.connectCluster", Fix: "set connectCluster: " + target,
		Text: fmt.Sprintf("connectCluster is %q, but the mirror writes to %q. Strimzi 0.41 and later rejects such a "+
			"resource. Older versions let the worker write to the wrong cluster",
			r.baseMirror.ConnectClusterAlias, target)}
	at := r.spec
	if connect := r.spec.AtPath("connectCluster"); connect != nil {
		at = connect
	}
	mirrors := r.spec.AtPath("mirrors").ListItems()
	if slices.ContainsFunc(mirrors, func(m *confdoc.Node) bool {
		return m.AtPath("targetCluster").ScalarText() == r.baseMirror.ConnectClusterAlias
	}) {
		at = mirrors[index].AtPath("targetCluster")
		n.Key = fmt.Sprintf("spec.mirrors[%d].targetCluster", index)
		n.Fix = "move this mirror to its own resource, with connectCluster: " + target
	}
	n.Line, n.Column = at.Line, at.Column
	return n
}

// isSet reports whether a field is set. Kubernetes treats a null field as absent.
func isSet(n *confdoc.Node) bool { return n != nil && n.Kind != confdoc.NullNode }

// operatorValue returns a setting whose value the Strimzi operator supplies.
func operatorValue(value string) EffectiveSetting {
	return EffectiveSetting{Value: value, Rule: RuleStrimziOperator}
}

func (r *resourceResolver) nodeValue(n *confdoc.Node, path string, rule PrecedenceRule) EffectiveSetting {
	if n == nil {
		return operatorValue("")
	}
	return EffectiveSetting{Value: KubernetesScalarValue(n), OriginalKey: path, File: r.file, Line: n.Line, Column: n.Column, Rule: rule}
}

// fieldValue returns the value of f as a setting, with the line and column of its key.
func (r *resourceResolver) fieldValue(f confdoc.Field, path string, rule PrecedenceRule) EffectiveSetting {
	return EffectiveSetting{
		Value:       KubernetesScalarValue(f.Value),
		OriginalKey: path,
		File:        r.file,
		Line:        f.Line,
		Column:      f.Column,
		Rule:        rule,
	}
}

// KubernetesScalarValue returns the value of a scalar as Kubernetes reads it. That is YAML 1.1, in which unquoted yes, no, on, off, y and n are booleans.
func KubernetesScalarValue(n *confdoc.Node) string {
	v := n.ScalarText()
	plain := n.End-n.Start == len(v)
	switch n.Kind {
	case confdoc.BoolNode:
		return strings.ToLower(v)
	case confdoc.NumberNode:
		if i, err := strconv.ParseInt(v, 0, 64); err == nil && strings.ContainsAny(v, "_0x") {
			return strconv.FormatInt(i, 10) // YAML 1.1 reads 0600 as 384 and 1_000 as 1000
		}
	case confdoc.StringNode:
		if plain && slices.Contains([]string{"y", "Y", "yes", "Yes", "YES", "on", "On", "ON"}, v) {
			return "true"
		}
		if plain && slices.Contains([]string{"n", "N", "no", "No", "NO", "off", "Off", "OFF"}, v) {
			return "false"
		}
	}
	return v
}
