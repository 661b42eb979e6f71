// Package check defines the Check type and shared helpers. The checks themselves are under diagnose/internal/checks.
package check
