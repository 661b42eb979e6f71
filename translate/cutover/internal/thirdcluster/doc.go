// Package thirdcluster answers what a move must know of the deployment beyond its two clusters: which topics have the records of
// third clusters, and which parts of a group have come from there.
package thirdcluster
