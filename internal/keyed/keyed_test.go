package keyed

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestTableIsAMap(t *testing.T) {
	var table Table[int]
	want, dice := map[string]*int{}, rand.New(rand.NewPCG(1, 2))
	for i := range 2000 {
		key := make([]byte, dice.IntN(2+i/200))
		got := table.Get(key)
		if got != want[string(key)] || got != nil && *got != len(key) {
			t.Fatalf("%q: %v, want %v", key, got, want[string(key)])
		}
		if got == nil {
			want[string(key)] = table.Add(key, len(key))
		}
	}
	if got := slices.Collect(table.Values); len(got) != len(want) {
		t.Errorf("%d values, want %d", len(got), len(want))
	}
}

func BenchmarkGet(b *testing.B) {
	var table Table[int]
	plain, keys := map[string]*int{}, make([][]byte, 1000)
	for i := range keys {
		keys[i] = fmt.Appendf(nil, "orders-%09d", i)
		plain[string(keys[i])] = table.Add(keys[i], i)
	}
	inTurn, byChance := slices.Repeat(keys, 64), slices.Repeat(keys, 64)
	rand.New(rand.NewPCG(1, 2)).Shuffle(len(byChance), func(i, j int) { byChance[i], byChance[j] = byChance[j], byChance[i] })
	for order, keys := range map[string][][]byte{"in turn": inTurn, "by chance": byChance} {
		for name, get := range map[string]func([]byte) *int{"table": table.Get, "map": func(key []byte) *int { return plain[string(key)] }} {
			b.Run(order+"/"+name, func(b *testing.B) {
				for i := range b.N {
					*get(keys[i%len(keys)])++
				}
			})
		}
	}
}
