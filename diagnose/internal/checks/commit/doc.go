// Package commit checks whether translated offsets are committed on the target and remain valid there.
package commit
