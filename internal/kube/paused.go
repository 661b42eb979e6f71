package kube

import (
	"bytes"
	"slices"
	"strings"

	"gopkg.in/yaml.v3"
)

// pausable is what shows whether a resource's reconciliation is paused. Items holds the resources of a list.
type pausable struct {
	Kind     string
	Metadata struct {
		Name        string
		Annotations map[string]string
	}
	Status struct{ Conditions []condition }
	Items  []pausable
}

type condition struct{ Type, Status string }

// isPaused looks at both signs: the annotation is there before the operator has noticed it, and the condition stays
// until the operator has reconciled the resource again.
func (p pausable) isPaused() bool {
	isReported := slices.ContainsFunc(p.Status.Conditions, func(c condition) bool {
		return c.Type == "ReconciliationPaused" && strings.EqualFold(c.Status, "true")
	})
	return isReported || strings.EqualFold(p.Metadata.Annotations["strimzi.io/pause-reconciliation"], "true")
}

// PausedResources returns the names of the KafkaMirrorMaker2 resources in YAML or JSON text whose reconciliation is
// paused. It stops at the first document that is not a Kubernetes object.
func PausedResources(text []byte) (names []string) {
	decoder := yaml.NewDecoder(bytes.NewReader(text))
	for {
		var document pausable
		if decoder.Decode(&document) != nil {
			return names
		}
		for _, p := range append(document.Items, document) {
			if p.Kind == "KafkaMirrorMaker2" && p.isPaused() {
				names = append(names, p.Metadata.Name)
			}
		}
	}
}
