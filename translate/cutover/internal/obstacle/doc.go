// Package obstacle decides which reasons there are not to move a wave (a set of consumer groups that move together) yet, and words them.
//
// Each obstacle has a file of its own. It is a function of the situation.Situation, the plan and what package read has returned, so
// its test needs no broker. It returns an empty list if it does not apply. Package check says when each is looked for.
package obstacle
