// Package offsetbounds says where on the target a group's committed offset belongs, as far as a snapshot shows. From these
// bounds follows what the group would skip, miss or consume twice if it resumed at another offset, and whether its
// checkpoint or its commit on the target is behind.
//
// It reads no records. Whether an offset is safe is decided by internal/offset/proof, on the evidence gathered here.
package offsetbounds
