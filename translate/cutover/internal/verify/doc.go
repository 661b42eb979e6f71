// Package verify compares the offsets on the target with the plan of a move, and tells who has changed them.
package verify
