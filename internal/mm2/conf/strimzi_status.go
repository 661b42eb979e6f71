package conf

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// PauseAnnotation makes the Strimzi operator leave a resource alone.
const PauseAnnotation = "strimzi.io/pause-reconciliation"

type UnappliedReason int

const (
	ReconciliationPaused UnappliedReason = iota + 1
	ResourceNotReady                     // the operator advances observedGeneration after a failure too
	GenerationPending
)

// UnappliedSpec is a sign that the connectors may run with other settings than their Strimzi resource shows.
type UnappliedSpec struct {
	Reason UnappliedReason
	Node   *confdoc.Node // shows the sign
	Path   string        // of Node

	Message           string // for ResourceNotReady: the operator's, on one line
	Observed, Current string // for GenerationPending
}

// FindUnappliedSpec returns the signs that the operator has not applied a resource. A file without a status can show
// only a pause.
func FindUnappliedSpec(resource *confdoc.Node) (signs []UnappliedSpec) {
	if condition := trueCondition(resource, "NotReady"); condition != nil {
		message := mm2.RedactInvalidValue(strings.Join(strings.Fields(condition.AtPath("message").ScalarText()), " "))
		signs = append(signs, UnappliedSpec{Reason: ResourceNotReady, Node: condition, Path: "status.conditions", Message: message})
	}
	// A pause also explains an old observedGeneration. Its annotation is there before the operator has noticed it, and its
	// condition stays until the operator has reconciled the resource again.
	if condition := trueCondition(resource, "ReconciliationPaused"); condition != nil {
		return append(signs, UnappliedSpec{Reason: ReconciliationPaused, Node: condition, Path: "status.conditions"})
	}
	if annotation := resource.AtPath("metadata", "annotations", PauseAnnotation); strings.EqualFold(annotation.ScalarText(), "true") {
		return append(signs, UnappliedSpec{Reason: ReconciliationPaused, Node: annotation, Path: "metadata.annotations"})
	}
	observed, current := resource.AtPath("status", "observedGeneration"), resource.AtPath("metadata", "generation")
	if observed.IsScalar() && current.IsScalar() && observed.ScalarText() != current.ScalarText() {
		signs = append(signs, UnappliedSpec{
			Reason:   GenerationPending,
			Node:     observed,
			Path:     "status.observedGeneration",
			Observed: observed.ScalarText(),
			Current:  current.ScalarText(),
		})
	}
	return signs
}

func trueCondition(resource *confdoc.Node, kind string) *confdoc.Node {
	return lists.FindOrZero(resource.AtPath("status", "conditions").ListItems(), func(condition *confdoc.Node) bool {
		return condition.AtPath("type").ScalarText() == kind && strings.EqualFold(condition.AtPath("status").ScalarText(), "true")
	})
}
