// Package situation holds what is known of a move: what the operator has asked for, the two clusters with their flows, and the
// history. Package read fills it in. It has no connection and no progress, so a test can write one down.
//
// A question that needs more than a field or two is a function in a package above this one, and never a method of Situation.
package situation
