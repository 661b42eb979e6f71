// Package write commits the offsets of a move on the target. No other package of cutover changes a cluster.
package write
