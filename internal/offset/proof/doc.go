// Package proof checks that a translated offset skips no record. docs/reference/translate-reference.md has the argument.
//
// A consumer that starts at a target offset never reads what lies below it. So the offset is safe if the group has
// consumed every record below it, or the target has a second copy of the record at or after it. Other packages propose
// offsets, together with claims about where each range of the target log was replicated from. This package trusts none
// of them, and works in two steps:
//
//  1. A Checker verifies each Claim against offsets and fingerprints, and enters what holds in a Ledger (checker.go, pairing.go).
//  2. Ledger.Certify goes through the ledger from the log start to the proposed offset, and makes an Offset if it can pass every
//     range (certify.go). Nothing else makes an Offset with an evidence level.
//
// "Source" is the log that the group leaves and "target" the one in which it resumes, also in a failback. The "origin"
// of a target record is the source offset that holds the same record. An "anchor" is a source offset and a target
// offset that are known to hold the same record. Records are "paired" if they are matched one to one between the two
// logs. A "replica" is the copy of a record that the replicator wrote, never a broker's replica of a partition.
//
// The package does not search, has no thresholds, does no I/O and does not read the clock.
package proof
