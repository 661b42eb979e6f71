// Package checkpoints checks whether committed offsets are translated and written to the checkpoints topic.
package checkpoints
