package match

import (
	"math/rand/v2"
	"testing"
)

func TestUnlikeAgreesWithAnIndex(t *testing.T) {
	rnd := rand.New(rand.NewPCG(1, 2))
	seen := map[bool]int{}
	for range 5000 {
		rs, ticks, values := make([]Record, rnd.IntN(80)), 1+rnd.IntN(50), 1+rnd.Uint64N(2000)
		for i := range rs {
			if rs[i] = (Record{Time: int64(i / ticks), Value: rnd.Uint64N(values)}); rnd.IntN(200) == 0 {
				rs[i] = rs[rnd.IntN(i+1)]
			}
		}
		for _, mask := range []Mask{guess, guess &^ Times} {
			want := len(mask.index(rs)) == len(rs)
			if seen[want]++; unlike(rs, mask) != want {
				t.Fatalf("mask %v, %v: want %t", mask, rs, want)
			}
		}
	}
	if seen[true] < 1000 || seen[false] < 1000 {
		t.Errorf("too one-sided: %v", seen)
	}
}
