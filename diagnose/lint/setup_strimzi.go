package lint

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

// wholeMirror is the key in flow.at for the flow's entry in spec.mirrors.
const wholeMirror conf.Component = 0

func newStrimziSetup(all *fileSet, r loader.Strimzi) *setup {
	s := &setup{
		Deployment: r.Deployment,
		item:       r,
		files:      all,
		mode:       mm2.ModeStrimzi,
		file:       r.File,
		version:    r.Deployment.Version,
		resource:   r.Resource,
	}
	isTemplate := all.templateOf(r.File).MayAddSettings()
	s.overlay = !isTemplate && r.Resource.Field("spec") != nil && s.looksLikePatch()
	s.partial = map[string]bool{r.File: isTemplate || s.overlay}

	// spec.image determines the Kafka version, regardless of spec.version.
	if image := s.spec().Field("image"); image != nil {
		s.versionAt = s.fieldLocation(image, "image")
	} else if version := s.spec().Field("version"); version != nil {
		s.versionAt = s.fieldLocation(version, "version")
	}
	for _, resolved := range s.Flows {
		s.flows = append(s.flows, newStrimziFlow(s, resolved))
	}
	return s
}

func newStrimziFlow(s *setup, resolved *conf.Flow) *flow {
	f, mirror := newFlow(s, resolved), s.mirrors()[resolved.StrimziMirror.Index]
	f.at[wholeMirror] = s.nodeLocation(mirror, "mirrors")
	for _, component := range allConnectors {
		section := mirror.Field(strimziSectionOf(component))
		if section == nil {
			continue
		}
		f.at[component] = s.fieldLocation(section, strimziSectionOf(component))
		isPlaceholder := section.Value.IsScalar() || section.Value.AtPath("config").IsScalar()
		if isPlaceholder || s.files.templateOf(s.file).MayAddChildren(section.Line, section.Column) {
			f.templated |= component
		}
	}
	return f
}

func (s *setup) spec() *confdoc.Node      { return s.resource.AtPath("spec") }
func (s *setup) mirrors() []*confdoc.Node { return s.spec().AtPath("mirrors").ListItems() }
func (s *setup) apiVersion() string       { return s.resource.AtPath("apiVersion").ScalarText() }
func (s *setup) isV1() bool               { return strings.HasSuffix(s.apiVersion(), "/v1") }

// looksLikePatch reports whether a resource is so incomplete that it must be a patch of another one.
func (s *setup) looksLikePatch() bool {
	has := func(name string) bool { return isSet(s.spec().AtPath(name)) }
	switch {
	case s.isV1():
		return !has("mirrors") && !(has("target") && has("replicas"))
	case has("target"):
		return false
	case has("mirrors"):
		return !has("clusters")
	}
	return !has("clusters") || !has("connectCluster")
}

// isSet reports whether a field is set. Kubernetes treats a null field as absent.
func isSet(n *confdoc.Node) bool { return n != nil && !n.IsKind(confdoc.NullNode) }

// strimziSectionOf returns the field of a mirror that defines the connector.
func strimziSectionOf(component conf.Component) string {
	switch component {
	case conf.CheckpointConnector:
		return "checkpointConnector"
	case conf.HeartbeatConnector:
		return "heartbeatConnector"
	}
	return "sourceConnector"
}

func mirrorPathOf(index int) string  { return fmt.Sprintf("spec.mirrors[%d].", index) }
func clusterPathOf(index int) string { return fmt.Sprintf("spec.clusters[%d].", index) }

// findCluster returns the entry that defines a cluster, and the location of its bootstrapServers.
func (s *setup) findCluster(alias string) (*confdoc.Node, location) {
	hasAlias := func(n *confdoc.Node) bool { return n.AtPath("alias").ScalarText() == alias }
	for i, n := range s.spec().AtPath("clusters").ListItems() {
		if hasAlias(n) {
			return n, s.nodeLocation(n, clusterPathOf(i)+"bootstrapServers")
		}
	}
	if target := s.spec().Field("target"); target != nil && hasAlias(target.Value) {
		return target.Value, s.fieldLocation(target, "spec.target.bootstrapServers")
	}
	for i, mirror := range s.mirrors() {
		if source := mirror.AtPath("source"); source != nil && hasAlias(source) {
			return source, s.nodeLocation(source, mirrorPathOf(i)+"source.bootstrapServers")
		}
	}
	return nil, location{file: s.file, line: s.resource.Line, key: "spec"}
}
