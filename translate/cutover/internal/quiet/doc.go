// Package quiet waits until the applications of a move have stopped and their records are replicated, and returns the plan to write.
package quiet
