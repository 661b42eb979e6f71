// Package outcome decides what a failover would mean for a consumer group. It reads facts, and knows no check.
//
// Predict says where a consumer would resume at this moment, and an Assessment says how far MirrorMaker 2 has got with
// the offset. Decide combines the two for one group partition, and OfGroups combines the partitions of each group.
// What is normal is decided here too: ExcessOf for duplicates, and LeftoverOf for offsets that nobody would resume from.
// Findings bear on an outcome only through Decision.Worsen.
//
// Conditions that leave an outcome open, such as an unknown group type, are exported for the checks that report them.
package outcome
