// Package checks has a directory for each family of checks, and the tests that run them through the engine. In a
// family's own directory, such a test would make Go compile the engine once more.
package checks
