package cmd

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

// GOGC is chosen so that the heap grows by about maxGarbageBytes between collections, but stays between minGCPercent and maxGCPercent.
const (
	maxGarbageBytes = 48 << 20
	maxGCPercent    = 400
	minGCPercent    = 70
)

// TuneGC adapts Go's garbage collection percentage to the heap size, unless GOGC is set. By default Go collects whenever the heap has
// doubled. That wastes hundreds of megabytes with 10,000 groups, and collects a small heap needlessly often.
func TuneGC() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(maxGCPercent)
		afterNextGC(adjustGCPercent)
	}
}

func adjustGCPercent() {
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	held := max(live[0].Value.Uint64(), 1)
	debug.SetGCPercent(int(min(max(100*maxGarbageBytes/held, minGCPercent), maxGCPercent)))
	afterNextGC(adjustGCPercent)
}

// afterNextGC calls do once, after a garbage collection has freed an object that is allocated only for this purpose.
func afterNextGC(do func()) {
	runtime.AddCleanup(new(*byte), func(do func()) { do() }, do)
}
