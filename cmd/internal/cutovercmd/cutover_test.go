package cutovercmd

import (
	"slices"
	"testing"
)

func TestWaveRepeatsItsReadBudget(t *testing.T) {
	o := &cutoverOptions{}
	o.ReadBudget = "10GB"
	if got, want := o.waveArgs(), []string{"--read-budget", "10GB"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
