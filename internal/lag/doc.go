// Package lag decides how far a partition has been replicated, and whether replication advances. Checks, outcomes,
// metrics and plans read its result, a Progress, and add only causes, policy and wording.
//
// Measure takes one Observation of the partition, and the Progress of an earlier one if there is any. So the same rules
// serve one snapshot, two snapshots, and the History of a long-running command.
//
// The result rests on positions: log offsets, offset syncs and the source connector's stored offset. Producers may give
// a record any timestamp, so a timestamp only adds to what the positions show.
//
// Each partition is judged by itself. A missing ACL, a rejected batch or an unreachable leader stops one partition,
// while heartbeats and all other partitions go on. Only whether a lag grows also depends on the Load of the whole flow.
package lag
