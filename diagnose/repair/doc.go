// Package repair turns the steps of a fix into instructions and shell commands for the way in which MirrorMaker 2 is
// deployed: dedicated, Kafka Connect, MSK Connect or Strimzi. It does not deal with finding codes or severities.
//
// People run these commands in production, so a fix is first tried on a model of the deployment (trial.go). A step
// that would change nothing is dropped, and a fix that would do harm is withheld or says so first. The effects of
// each step (effects.go) pass internal/mm2/gate.
package repair
