// Package accuracy checks whether a group's target offset would skip records or cause too many duplicates.
package accuracy
