// Package plan is the document that says which offsets to commit on the target cluster, and why. It can be printed,
// saved, applied, verified and rolled back. Package planner makes it.
//
// The package does not connect to clusters, open files or read the clock. In its comments, "source" is the cluster that offsets come from
// and "target" the one they are committed to, even in a failback.
package plan
