// Package bugs checks whether a flow is affected by a known MirrorMaker 2 bug.
package bugs
