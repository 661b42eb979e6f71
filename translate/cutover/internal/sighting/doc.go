// Package sighting holds what was seen of groups and topics on the two clusters, and compares that with where the history expects
// the groups.
package sighting
