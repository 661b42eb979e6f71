// Package begin is the first step of a move. It decides whether a run continues a move or makes a new one, has that checked, and
// records it. No application has to stop for anything here, and no offset is written.
package begin
