// Package proof checks that a translated offset skips no record. docs/proof.md has the argument and a worked example.
//
// A consumer that starts at a target offset never reads what lies below it. So the offset is safe if every record below it
// was consumed by the group, or comes again at or after it. Other packages propose offsets, with a certificate: claims about
// ranges of the target log. This package trusts none of them, and works in two steps:
//
//  1. A Checker verifies each Claim against offsets and fingerprints, and enters what holds in a Ledger (checker.go, pairing.go).
//  2. Ledger.Certify goes through the ledger from the log start to the proposed offset, and makes an Offset if it can pass every
//     range (certify.go). Nothing else makes an Offset with an evidence level.
//
// "Source" is the log that the group leaves and "target" the one in which it resumes, also in a failback.
// The package does not search, has no thresholds, does no I/O and does not read the clock.
package proof
