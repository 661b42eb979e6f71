// Package search searches the target for the records around a committed offset. It only proposes an offset, which internal/offset/proof
// then checks (certify.go), so a wrong guess causes extra reads or duplicates but never a skipped record.
//
// A Locator passes wider and wider offset ranges of both partitions to package align, until the offset is exact or the read budget
// is used up (locator.go). It chooses the ranges by offset syncs, by timestamps or by counting offsets (guess.go).
//
// For replicators without offset syncs, sampled records identify the target topic and the preserved record fields (names.go, recognise.go).
// Repartitioned topics are handled separately (repartitioned.go, misplaced.go).
//
// The package does no I/O of its own: partitions are read through a PartitionReader.
package search
