// Package worker checks the MirrorMaker 2 process itself: connector health, ACLs and the running configuration.
package worker
