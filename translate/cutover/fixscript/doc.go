// Package fixscript writes the fixes of obstacles, tasks and the way back as scripts, into the directory of the history.
// Beside each script, it writes the files to commit.
package fixscript
