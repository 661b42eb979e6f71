// Package residence weighs the evidence for where a consumer group lives, and from that for what a flow is for: one half of an
// active/active pair, the way back after a move, or no longer needed. Package standing turns its conclusions into values.
package residence
