// Package scripts has the tests that run mm2doctor from the scripts in testdata. Go limits the time of each package's tests, and
// on a slow machine these and the other tests of cmd together would come close to that limit.
package scripts
