// Package residence decides where a consumer group lives, and from that what a flow is for: one half of an active/active
// pair, the way back after a move, or no longer needed.
//
// Of returns a group's Residence, to which commands add only policy and wording. An Observer returns the same value, and adds
// what it knows beyond one snapshot. Place compares a group's history with two polls of the clusters.
package residence
