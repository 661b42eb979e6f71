package mm2

import "testing"

func TestOverwriteByTwoWaySync(t *testing.T) {
	prefixing, keeping := NewPolicy(PolicyConfig{}, Version{}), NewPolicy(PolicyConfig{Class: IdentityPolicyClass}, Version{})
	for _, c := range []struct {
		back    Policy
		release Version
		want    TwoWayOverwrite
	}{
		{prefixing, V(3, 3, 0), OverwritesOwnReplicas},
		{prefixing, V(3, 2, 3), OverwritesOtherFlow},
		{prefixing, Version{}, OverwritesOtherFlowBefore33},
		{keeping, V(3, 9, 1), OverwritesOtherFlow},
	} {
		if got := OverwriteByTwoWaySync(prefixing, c.back, ExactVersionRange(c.release).Generations()); got != c.want {
			t.Errorf("%s on %v: got %d, want %d", c.back.Class, c.release, got, c.want)
		}
	}
}
