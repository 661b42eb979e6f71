// Package loops says which topics two opposite flows replicate to each other under the same name, and on what evidence.
// It also says which topics a change of the filters could make loop, and which direction of a loop is the wrong one.
package loops
