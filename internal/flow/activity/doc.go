// Package activity says what MirrorMaker 2 is doing for a flow: whether its process and connectors run, and whether each
// partition advances.
//
// It gathers the signs from a snapshot. The calculation of one partition's lag is in internal/lag, which takes plain values
// so that the collector and the state file can use it too.
package activity
