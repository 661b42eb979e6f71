// Package outcome decides what a failover would mean for a consumer group.
package outcome
