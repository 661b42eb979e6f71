package cmd

import (
	"os"
	"runtime"
	"time"
)

// corePace keeps a service on one core while that is enough. Its rounds are many short steps, and waking a second core for each takes a
// quarter more processor time. Whoever sets GOMAXPROCS decides instead.
type corePace struct{ isSparing bool }

// after is told how long a round took. The gap between the two bounds keeps it from changing to and fro.
func (p *corePace) after(took, interval time.Duration) {
	switch {
	case os.Getenv("GOMAXPROCS") != "":
	case !p.isSparing && took < interval/4:
		runtime.GOMAXPROCS(1)
		p.isSparing = true
	case took > interval/2:
		p.end()
	}
}

func (p *corePace) end() {
	if p.isSparing {
		runtime.SetDefaultGOMAXPROCS()
		p.isSparing = false
	}
}
