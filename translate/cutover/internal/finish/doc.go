// Package finish is the last step of a move. It waits for the groups to resume on the target, compares the records of both
// clusters, and reports what MirrorMaker 2 still needs.
package finish
