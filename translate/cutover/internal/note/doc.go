// Package note words what the operator should know before a move, although it is no reason to wait.
package note
