package lint

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

type missingSpec struct{ setup *setup }

func (p missingSpec) describe() draft {
	return draft{
		slug:     slugs.StrimziMissingField,
		severity: finding.Error,
		at:       p.setup.nodeLocation(p.setup.resource, "spec"),
		cause:    "The resource has no spec.",
		fixes:    p.setup.textOnlyFix("Add spec."),
	}
}

type unknownAPIVersion struct {
	setup *setup
	api   string
}

func (p unknownAPIVersion) describe() draft {
	return draft{
		slug:     slugs.StrimziUnknownField,
		severity: finding.Error,
		at:       p.setup.fieldLocation(p.setup.resource.Field("apiVersion"), "apiVersion"),
		cause: fmt.Sprintf("KafkaMirrorMaker2 has no API version %s: Strimzi serves v1alpha1 up to 0.22, "+
			"v1beta2 from 0.23 to 0.51, and v1 from 0.49 on.", printable(p.api)),
		consequence: "Kubernetes does not recognize the resource.",
		fixes:       p.setup.textOnlyFix("Use apiVersion: kafka.strimzi.io/v1beta2, or v1 with its fields."),
	}
}

// removedAPIVersion is a resource of v1alpha1. Strimzi 0.23 dropped it, and was the first to run Kafka 2.8.
type removedAPIVersion struct{ setup *setup }

func (p removedAPIVersion) describe() draft {
	s, severity := p.setup, finding.Info
	if needsNewerOperator := !s.version.IsZero() && s.version.AtLeast(2, 8, 0); needsNewerOperator {
		severity = finding.Warning
	}
	return draft{
		slug:        slugs.RemovedKey,
		severity:    severity,
		at:          s.fieldLocation(s.resource.Field("apiVersion"), "apiVersion"),
		cause:       "Strimzi serves the API version v1alpha1 only up to 0.22, which runs Kafka up to 2.7.",
		consequence: "With a newer operator, Kubernetes does not recognize the resource.",
		fixes:       s.textOnlyFix("Convert the resource to kafka.strimzi.io/v1beta2, or to v1 from Strimzi 0.49 on."),
	}
}

// unconvertedResource has the API version v1, and the fields of v1beta2.
type unconvertedResource struct{ setup *setup }

func (p unconvertedResource) describe() draft {
	s := p.setup
	return draft{
		slug:        slugs.StrimziUnknownField,
		severity:    finding.Error,
		at:          s.fieldLocation(s.resource.Field("apiVersion"), "apiVersion"),
		cause:       "The resource has the API version v1, but the fields of v1beta2, such as spec.clusters.",
		consequence: "Kubernetes rejects the resource.",
		fixes: s.textOnlyFix("Set apiVersion: kafka.strimzi.io/v1beta2, which Strimzi serves up to 0.51. For v1, then convert the " +
			"file with Strimzi's API conversion tool: it moves the clusters to spec.target and to a source in each mirror."),
	}
}

type likelyPatch struct {
	setup *setup
	at    location
}

func (p likelyPatch) describe() draft {
	return draft{
		slug:     slugs.StrimziMissingField,
		severity: finding.Info,
		at:       p.at,
		cause: "The resource has no clusters or no mirrors, so it may be a patch for another file. " +
			"The missing parts are not checked; on its own, the operator would reject it.",
		fixes: p.setup.textOnlyFix("Pass the complete resource: kustomize build, or " +
			"kubectl get kafkamirrormaker2s.v1beta2.kafka.strimzi.io -o yaml (v1 from Strimzi 1.0 on)."),
	}
}

type missingFields struct {
	setup *setup
	at    location // of the object that lacks the fields
	paths []string
}

func (p missingFields) describe() draft {
	paths := strings.Join(p.paths, ", ")
	return draft{
		slug:        slugs.StrimziMissingField,
		severity:    finding.Error,
		at:          p.at.withKey(p.paths[0]),
		cause:       fmt.Sprintf("%s of the resource requires %s.", p.setup.schema().api, paths),
		consequence: "Kubernetes or the operator rejects the resource.",
		fixes:       p.setup.textOnlyFix("Add %s.", paths),
	}
}

type repeatedField struct {
	setup *setup
	at    location
	name  string
}

func (p repeatedField) describe() draft {
	return draft{
		slug:     slugs.DuplicateKey,
		severity: finding.Warning,
		at:       p.at,
		about:    p.name,
		cause:    " is set again further down; unless kubectl rejects the duplicate, the last one is used.",
		fixes:    p.setup.textOnlyFix("Merge the two."),
	}
}

type unknownField struct {
	setup *setup
	field confdoc.Field
	path  string   // of the object that contains the field
	known []string // the fields that the parent may have
}

func (p unknownField) describe() draft {
	hint, fixes := p.guessIntent()
	var observed finding.NamedValues
	if similar := suggestName(p.field.Key, p.known); similar != "" && !fixes[0].changes[0].isCertain {
		observed = property("meantKey", p.path+similar)
	}
	cause := fmt.Sprintf("KafkaMirrorMaker2 (API version %s) has no field %s%s. %s",
		p.setup.schema().api, p.path, p.field.Key, hint)
	return draft{
		slug:        slugs.StrimziUnknownField,
		severity:    finding.Error,
		at:          p.location(),
		cause:       strings.TrimSpace(cause),
		consequence: "Kubernetes drops the field or rejects the resource.",
		observed:    observed,
		fixes:       fixes,
	}
}

func (p unknownField) guessIntent() (hint string, fixes []remedy) {
	s, name := p.setup, p.field.Key
	similar, filter := suggestName(name, p.known), cmp.Or(patternFields[name], name+"Pattern")
	switch {
	case similar == "" && slices.Contains(p.known, filter):
		hint = "The filter is called " + filter + "."
		if name == mm2.KeyTopics && strings.HasPrefix(p.field.Value.ScalarText(), "__") {
			hint += " It would not help here: MirrorMaker 2 never replicates a topic whose name begins with __."
			return hint, s.fixBy(removal(p.location()), "Remove the field, and use other topic names.")
		}
		return hint,
			s.fixBy(newName(p.location(), p.path+filter), "Use %s instead of %s, with one string of comma-separated patterns.", filter, name)
	case strings.HasSuffix(name, "BlacklistPattern"):
		current := strings.Replace(name, "Blacklist", "Exclude", 1)
		return "Its new name is " + current + ".", p.renameFix(current, true)
	case similar != "":
		return "Did you mean " + similar + "?", p.renameFix(similar, isUnambiguous(name, similar, p.known))
	case name == "plugins":
		return "Only KafkaConnect has it.", s.textOnlyFix("Put the plug-ins into an image, and name that in spec.image.")
	case name == "pause":
		return "", s.textOnlyFix("Set state: paused.")
	case name == "config" && p.path == "spec.":
		return "Worker settings belong to the target cluster.", s.textOnlyFix("Move these settings under the config of the target cluster.")
	case name == "config" && slices.Contains(p.known, "sourceConnector"):
		return "Each connector has its own config.", s.textOnlyFix("Move these settings under sourceConnector.config or checkpointConnector.config.")
	case name == "trustedCertificates":
		return "It belongs under tls.", s.textOnlyFix("Move %s under tls.", name)
	case strings.Contains(name, "."):
		if place := p.placeOfSetting(); place != "" {
			return "Kafka settings belong under config.", s.textOnlyFix("Move %s %s.", name, place)
		}
		hint = "It would have no effect under config either."
	case name == "heartbeatConnector" && s.isV1():
		hint = "It was removed in v1; nothing depends on heartbeats."
	case slices.Contains([]string{"connectCluster", "clusters", "sourceCluster", "targetCluster"}, name):
		return "v1 uses spec.target, and a source in each mirror.", s.textOnlyFix("Move what %s says to those fields.", name)
	}
	return hint, s.fixBy(removal(p.location()), "Remove the field.")
}

// placeOfSetting says where a field takes effect as a Kafka setting, or returns "" if it does so nowhere.
func (p unknownField) placeOfSetting() string {
	name, hasConfig := p.field.Key, slices.Contains(p.known, "config")
	at := keyContext{component: anyConnector, version: p.setup.version, mode: p.setup.mode, value: p.field.Value.ScalarText()}
	isInConnector := strings.HasSuffix(p.path, "Connector.")
	isOfWorker := classifyWorkerKey(name, at).takesEffect()
	switch k, isOfMM2 := conf.LookupMM2Key(name); {
	case name == "tasks.max":
		return "to the field tasksMax of each connector"
	case isOfWorker && hasConfig && !isInConnector:
		return "under config"
	case classifyConnectorKey(name, at).takesEffect():
		isReadHere := func(c conf.Component) bool {
			return strings.HasSuffix(p.path, strimziSectionOf(c)+".") && !(isOfMM2 && isOfOtherConnector(k, c))
		}
		if slices.ContainsFunc(allConnectors, isReadHere) {
			return "under config"
		}
		var places []string
		for _, c := range allConnectors {
			if k.ReadBy&c != 0 && (c != conf.HeartbeatConnector || len(places) == 0) {
				places = append(places, strimziSectionOf(c)+".config")
			}
		}
		return "under " + cmp.Or(strings.Join(places, " and "), "sourceConnector.config")
	case isOfWorker:
		return "under the config of the target cluster"
	}
	return ""
}

func (p unknownField) location() location { return p.setup.fieldLocation(&p.field, p.path+p.field.Key) }

func (p unknownField) renameFix(name string, isCertain bool) []remedy {
	rename := change{kind: renameKey, at: p.location(), key: p.path + name, value: p.field.Value.ScalarText(), isCertain: isCertain}
	fix := p.setup.plainFix(rename, "Use %s instead of %s.", name, p.field.Key)
	fix[0].isUncertain = !isCertain
	return fix
}
