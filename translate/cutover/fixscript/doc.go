// Package fixscript writes the fixes of obstacles, tasks and the way back as scripts, into the directory of the history.
package fixscript
