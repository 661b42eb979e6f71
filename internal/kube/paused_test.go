package kube

import (
	"slices"
	"testing"
)

const pausedDocuments = `kind: KafkaMirrorMaker2
metadata: {name: annotated, annotations: {strimzi.io/pause-reconciliation: "true"}}
---
kind: Kafka
metadata: {name: brokers, annotations: {strimzi.io/pause-reconciliation: "true"}}
---
kind: List
items:
  - kind: KafkaMirrorMaker2
    metadata: {name: resumed, annotations: {strimzi.io/pause-reconciliation: "false"}}
    status: {conditions: [{type: Ready, status: "True"}]}
  - kind: KafkaMirrorMaker2
    metadata: {name: reported}
    status: {conditions: [{type: ReconciliationPaused, status: "True"}]}
`

func TestPausedResources(t *testing.T) {
	if got, want := PausedResources([]byte(pausedDocuments)), []string{"annotated", "reported"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func FuzzPausedResources(f *testing.F) {
	f.Add([]byte(pausedDocuments))
	f.Add([]byte("clusters = a, b\n"))
	f.Fuzz(func(_ *testing.T, text []byte) { PausedResources(text) })
}
