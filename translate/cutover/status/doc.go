// Package status compares all recorded moves with the clusters, and lists what is left to do. It changes no offset and no wave.
package status
