// Package request holds the input of the cutover commands: the session, the history, and what the operator has asked for.
package request
