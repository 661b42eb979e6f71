// Package account explains where each range of the target log below a proposed offset was replicated from, and has
// internal/offset/proof (the "checker") verify that. Each such explanation is a "claim", such as "target offsets 500-599 hold
// source offsets 100-199", and the list of accepted claims is the "ledger". The package may use any heuristic, since
// the checker rejects a wrong claim.
//
// A Survey works in rounds. It "pairs" the source and target records that it has read, that is, matches them one to one
// (pairs.go), looks at the target ranges that remain unpaired, called gaps (gaps.go), and reads more where a gap is
// small or suspicious (explore.go, locate.go, writers.go). It compares long gaps as a stream (stream.go), and stores
// what lasts in a ledger.Partition (keep.go). The result is an Account, which finds the highest safe offset for any
// number of proposals (account.go). If no records can be read, a Survey does the same with offset syncs alone.
//
// "Source" is the log that the group leaves and "target" the one in which it resumes, also in a failback. The "origin"
// of a target record is the source offset that holds the same record. A "replica" is the copy of a record that the
// replicator wrote, never a broker's replica of a partition. A "target-only" record is one that the source does not
// have, such as one of another producer. The package does no I/O of its own.
package account
