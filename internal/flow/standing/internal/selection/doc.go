// Package selection chooses the groups and partitions that a run judges along each flow, and records why it omits the others.
package selection
