package repair

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// KubectlCommand returns a kubectl command for the flow's KafkaMirrorMaker2 resource. args follow the resource name.
// It names the resource's API version: Strimzi 0.49 to 0.51 serve v1 and v1beta2, kubectl prefers v1, and any write
// through v1, even an annotation, deletes the fields that only v1beta2 has.
func KubectlCommand(f *flow.Flow, verb, args string) string {
	r := f.StrimziResource()
	group, version, ok := strings.Cut(r.APIVersion, "/")
	if !ok { // a resource without an apiVersion is read as v1beta2
		group, version = "kafka.strimzi.io", "v1beta2"
	}
	kind := finding.ShellQuote("kafkamirrormaker2s." + version + "." + group)
	return "kubectl " + verb + " " + kind + " " + finding.ShellQuote(r.Name) + NamespaceFlag(f) + " " + args
}

// NamespaceFlag returns the flags that locate the resource, for kubectl and mm2doctor alike. They include the context if it is known,
// since the two sites of a failover often use the same names.
func NamespaceFlag(f *flow.Flow) (flags string) {
	r := f.StrimziResource()
	if r.Namespace != "" {
		flags = " -n " + finding.ShellQuote(r.Namespace)
	}
	if r.Live != nil && r.Live.Context != "" {
		flags += " --context " + finding.ShellQuote(r.Live.Context)
	}
	return flags
}

type PatchOp struct {
	Op    string `json:"op"`
	Path  string `json:"path"`
	Value any    `json:"value,omitempty"`
}

// KubectlPatchCommand returns a kubectl patch command. The patch fails if the spec.mirrors entry no longer has the flow's source alias.
func KubectlPatchCommand(f *flow.Flow, changes ...PatchOp) string {
	key := "sourceCluster"
	if HasV1Layout(f) {
		key = "source/alias"
	}
	all := append([]PatchOp{{Op: "test", Path: StrimziMirrorJSONPointer(f) + "/" + key, Value: f.Source}}, changes...)
	return KubectlCommand(f, "patch", "--type=json -p "+finding.ShellQuote(finding.JSONText(all)))
}

// HasV1Layout reports whether the resource has spec.target and a source in each mirror, which requires Strimzi 0.49.
// From that release on, v1beta2 accepts this layout too.
func HasV1Layout(f *flow.Flow) bool {
	r := f.StrimziResource()
	return strings.HasSuffix(r.APIVersion, "/v1") || r.WorkerPath == "spec.target"
}

func StrimziMirrorJSONPointer(f *flow.Flow) string {
	return fmt.Sprintf("/spec/mirrors/%d", f.StrimziResource().MirrorIndex)
}

// yamlPath converts a JSON pointer such as /spec/mirrors/0 to the form spec.mirrors[0].
func yamlPath(pointer string) string {
	return pathOfPointer(pointer).String()
}

func pathOfPointer(pointer string) (path finding.FieldPath) {
	for part := range strings.SplitSeq(strings.TrimPrefix(pointer, "/"), "/") {
		if _, err := strconv.Atoi(part); err == nil {
			part = "[" + part + "]"
		}
		path = append(path, strings.NewReplacer("~1", "/", "~0", "~").Replace(part))
	}
	return path
}

// jsonPath converts a JSON pointer to kubectl's JSONPath, in which the dots of a key are escaped.
func jsonPath(pointer string) string {
	return "{." + yamlPath(strings.ReplaceAll(pointer, ".", `\.`)) + "}"
}
