// Package residence decides where a consumer group lives, and from that what a flow is for: one half of an active/active
// pair, the way back after a move, or no longer needed.
//
// Of gathers the evidence from a snapshot, and HomeOf weighs it. Place compares a group's history with two polls of the
// clusters.
package residence
