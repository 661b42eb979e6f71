// Package account writes the certificate for a proposed offset: it finds a reason to pass each range of the target log, and has
// translate/proof check it. It may use any heuristic, since a wrong claim is rejected.
//
// A Survey works in rounds. It pairs the records that it has (pairs.go), looks at the gaps between the pairs (gaps.go), and reads
// where a gap is small or suspicious (explore.go, locate.go). The result is an Account, which settles any number of offsets
// (account.go). Without readers it does the same with offset syncs alone.
//
// "Source" is the log that the group leaves and "target" the one in which it resumes, also in a failback.
// The package does no I/O of its own.
package account
