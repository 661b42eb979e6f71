// Package fetch reads from Kafka the data needed to translate offsets: it streams the offset syncs, lists the log offsets of both clusters,
// and supplies pages of records to translate/search within a read budget.
//
// It only reads (through internal/wire), caches and schedules; it never writes. Record matching is in translate/search, and the bounds
// implied by offset syncs are in internal/offset/ranges. A failed read yields an answer with the reason and no record comparison, never a
// result based on partial data.
package fetch
