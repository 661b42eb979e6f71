// Package producer says what a move does with the producers of each topic, and which topics they need on the target.
package producer
