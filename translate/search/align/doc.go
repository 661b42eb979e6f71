// Package align proposes a translated offset from a window of the source partition and one of the target partition, and counts
// the duplicates that it may cost. It works in three steps:
//
//  1. Bound the origin of every target record, that is, the source offset it was replicated from (origins.go, unmatched.go).
//  2. Choose the offset after the last record that seems consumed, and count the duplicates (verify.go).
//  3. Judge whether records outside the windows may lead to a more exact offset (outside.go).
//
// A "window" is the offset range that was read. A "replica" is the copy of a record that the replicator wrote, never a
// broker's replica of a partition. A "doubt" is an assumption that records outside the windows could refute.
//
// The Confidence of a Result only tells the search in translate/search whether to read more. It is never shown or
// stored: the evidence level of an offset comes from internal/offset/proof, which checks the whole target log below that
// offset.
//
// The package does no I/O and does not read the clock.
package align
