// Package replication checks whether records reach the target.
package replication
