// This repeats the godebug line of go.mod, which "go install ...@VERSION" ignores.
//go:debug x509negativeserial=1

// Command mm2doctor diagnoses consumer offset replication in Kafka MirrorMaker 2 and translates committed offsets between clusters.
package main

import (
	"os"

	"github.com/mm2doctor/mm2doctor/cmd"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

func main() {
	cmd.TuneGC()
	os.Exit(cmd.Main(os.Args[1:], term.StandardStreams()))
}
