// Package feed decides which topics a new flow takes over from the flow of a third cluster, and where in them it begins.
package feed
