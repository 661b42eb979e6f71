// Package residence decides where a consumer group lives, and from that what a flow is for: one half of an active/active
// pair, the way back after a move, or no longer needed.
//
// Of answers for a snapshot. Place takes plain values, which may also come from two polls of a cluster.
package residence
