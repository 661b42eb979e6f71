// Package record keeps the progress of a move in the file of its wave, and reports each event to the operator. It contacts no cluster.
package record
