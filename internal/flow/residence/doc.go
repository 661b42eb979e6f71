// Package residence decides where a consumer group lives.
package residence
