// Package move makes or continues the next move of a wave (a set of consumer groups that move together). steps.go lists the steps,
// each of which is in a package of its own.
//
// A step is handed what it may use: a read.Reader for the clusters, the situation.Situation that is known so far, a record.Recorder
// for the progress of the move, and the request.RunOptions.
package move
