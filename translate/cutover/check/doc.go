// Package check finds out whether a wave (a set of consumer groups that move together) could move now. It only puts reads and
// judgements in order: package read asks the clusters, and packages obstacle and note say what follows. findObstacles is that order.
package check
