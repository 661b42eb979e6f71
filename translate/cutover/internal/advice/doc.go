// Package advice makes the command lines and the changes to MirrorMaker 2 with which the operator removes an obstacle or does a task.
package advice
