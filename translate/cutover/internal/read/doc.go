// Package read asks the clusters, the input and the files for what the cutover commands need. It returns values, or puts them into a
// situation.Situation. It finds no obstacle, and commits no offset.
package read
