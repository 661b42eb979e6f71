// Package clues gathers what may explain a symptom, where several checks need it: current errors in the log, quotas,
// differences between two topics, a competing flow, and the conditions of known bugs. It creates no findings.
package clues
