// Package committer decides who made an offset commit: a consumer, MirrorMaker 2 or a tool.
//
// Kafka does not record the author of a commit, so "unknown" is a regular answer, and each caller says what it does
// with it. The package takes plain values, which may come from a snapshot, a journal or two polls of a cluster.
// flow.CommitEvidence takes them from a snapshot, and standing.Row adds the history of moves.
package committer
