// Package ofplan takes from a plan of translated offsets what a move needs: its topics, its replication lag and its totals. Each
// function depends on the plan alone.
package ofplan
