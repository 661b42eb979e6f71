// Package planner decides which offsets to commit on the target cluster and why, before anything is written. NewDraft
// picks the groups and offsets to translate, the caller looks them up on the clusters, and Build turns the results into
// a plan.Plan.
//
// It decides first and words last: a guard returns a typed problem, and only the files named wording*.go turn problems
// into sentences and advice. A row's short notes of evidence may stand where its offset is chosen.
//
// The package does not connect to clusters, open files or read the clock. In its comments, "source" is the cluster that
// offsets come from and "target" the one they are committed to, even in a failback.
//
// A row is one group's offset in one partition. These short names recur throughout the package:
//
//	p  the *drafter, which selects the groups and their rows
//	d  the *Draft that it fills
//	g  a *groupDraft, one group of the draft
//	x  a *rowDraft, one row of a group; x.row is the plan.Row that it becomes
//	t  the *TranslationResult that the caller has looked up for x
//	c  a *choice, a candidate for x's target offset
package planner
