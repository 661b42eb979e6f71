package flow

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// ServesOtherGroups reports whether groups besides those of the rows may depend on the flow's checkpoints and offset syncs.
// A lagging group does not get them back once they are deleted (KAFKA-15905).
func (f *Flow) ServesOtherGroups(rows []GroupPartition) bool {
	isNamed := lists.SetOf(rows, func(row GroupPartition) string { return row.Group })
	// The checkpoints also have the groups that --group leaves out.
	hasCheckpoint := slices.ContainsFunc(f.CheckpointSummary.OrZero().Newest, func(c snapshot.Checkpoint) bool { return !isNamed[c.Group] })
	awaitsCheckpoint := func(row GroupPartition) bool { return !isNamed[row.Group] && row.KnownToPassCheckpointFilters() }
	return f.CheckpointSummary.Unknown() || hasCheckpoint || slices.ContainsFunc(f.GroupPartitions, awaitsCheckpoint)
}
