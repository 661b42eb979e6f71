package lint

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

const keyInternalREST = "dedicated.mode.enable.internal.rest"

// findPodsWithoutREST reports an mm2.properties in a ConfigMap that several pods mount, although they cannot reach each other (KIP-710).
func findPodsWithoutREST(s *setup) problems {
	if s.props == nil || s.isPartial() || !slices.ContainsFunc(s.flows, (*flow).runs) {
		return nil
	}
	value := strings.TrimSpace(s.props.Value(keyInternalREST))
	if isOff := value == "" || strings.EqualFold(value, "false"); !isOff && s.mayBeAtLeast(3, 5, 0) {
		return nil
	}
	i := slices.IndexFunc(s.files.objects, s.isEmbeddedIn)
	if i < 0 {
		return nil
	}
	for _, o := range s.files.objects {
		replicas, _ := strconv.Atoi(o.Node.AtPath("spec", "replicas").ScalarText())
		if replicas > 1 && mountsConfigMap(o.Node, s.files.objects[i].Node) {
			return problems{podsWithoutREST{s, o.Node.AtPath("metadata", "name").ScalarText(), replicas}}
		}
	}
	return nil
}

// isEmbeddedIn reports whether the object is the ConfigMap that holds this mm2.properties.
func (s *setup) isEmbeddedIn(o loader.Object) bool {
	clusters, _ := s.props.Lookup("clusters")
	holdsLine := func(f confdoc.Field) bool {
		return f.Line <= clusters.Line && clusters.Line <= f.Value.Line+strings.Count(f.Value.ScalarText(), "\n")+1
	}
	isConfigMap := o.File == s.file && o.Node.AtPath("kind").ScalarText() == "ConfigMap"
	return isConfigMap && slices.ContainsFunc(o.Node.AtPath("data").EffectiveFields(), holdsLine)
}

func mountsConfigMap(workload, configMap *confdoc.Node) bool {
	name := configMap.AtPath("metadata", "name").ScalarText()
	isOfConfigMap := func(volume *confdoc.Node) bool {
		return name != "" && volume.AtPath("configMap", "name").ScalarText() == name
	}
	return workload.AtPath("metadata", "namespace").ScalarText() == configMap.AtPath("metadata", "namespace").ScalarText() &&
		slices.ContainsFunc(workload.AtPath("spec", "template", "spec", "volumes").ListItems(), isOfConfigMap)
}

type podsWithoutREST struct {
	setup    *setup
	workload string
	replicas int
}

func (p podsWithoutREST) describe() draft {
	s, reason := p.setup, keyInternalREST+" is not true"
	entry, isSet := s.props.Lookup(keyInternalREST)
	if !isSet {
		entry, _ = s.props.Lookup("clusters")
	}
	fixes := s.fixBy(newLine(s.file, keyInternalREST, "true"), "Set %s = true, which needs version 3.5 or later. Let the pods reach "+
		"each other on port 8083, and nobody else. Or run one pod.", keyInternalREST)
	if !s.mayBeAtLeast(3, 5, 0) {
		reason = "they run a version before 3.5"
		fixes = s.textOnlyFix("Run one pod. To run several, upgrade to 3.5 or later and set %s = true.", keyInternalREST)
	}
	return draft{
		slug:     slugs.NodesCannotCommunicate,
		severity: finding.Warning,
		at:       s.entryLocation(entry).withKey(keyInternalREST),
		cause: fmt.Sprintf("%d pods of %s mount this file, but cannot pass new tasks to their leader, because %s.",
			p.replicas, printable(p.workload), reason),
		consequence: "New topics, partitions and groups can be missed until all pods restart.",
		bugs:        []string{"KAFKA-15086"},
		fixes:       fixes,
	}
}
