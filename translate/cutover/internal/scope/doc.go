// Package scope decides which groups and topics a move takes, and refuses a selection that the history contradicts.
package scope
