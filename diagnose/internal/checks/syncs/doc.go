// Package syncs checks that offset syncs are written, retained and read from the right topic.
package syncs
