// Package nameset has operations on lists of the names of groups and topics, and on the patterns that select them.
package nameset
