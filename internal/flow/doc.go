// Package flow answers questions about each replication flow in a snapshot, following MirrorMaker 2's rules: which topics and groups are
// replicated, how an offset is translated and whether the connectors are running.
//
// Every result is known, known to be absent, or unknown with a reason. Severities, findings and fixes do not belong here.
package flow
