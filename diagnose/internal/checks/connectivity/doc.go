// Package connectivity checks connectivity, authentication and mm2doctor's own permissions, and whether the requested flow exists.
package connectivity
