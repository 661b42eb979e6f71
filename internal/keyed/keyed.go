// Package keyed finds what is kept for the key of a record.
//
// What may enter: that table alone. It is asked once for every record of a long topic.
package keyed

// Table is a map that first tries the key which came next the last time. MirrorMaker 2 writes several offset syncs of a partition in a
// row, or its partitions in turn: in the captures the guess is right two times in three. The zero value is empty.
type Table[V any] struct {
	entries map[string]*entry[V]
	last    *entry[V]
}

type entry[V any] struct {
	key   string
	next  *entry[V]
	value V
}

// Get is nil for a key that was not added. It changes the table.
func (t *Table[V]) Get(key []byte) *V {
	if t.last == nil {
		return nil
	}
	e := t.last.next
	if e.key != string(key) {
		if e = t.entries[string(key)]; e == nil {
			return nil
		}
		t.last.next = e
	}
	t.last = e
	return &e.value
}

// Add takes a key that is not there yet, and gives what Get will.
func (t *Table[V]) Add(key []byte, value V) *V {
	if t.entries == nil {
		t.entries = map[string]*entry[V]{}
	}
	e := &entry[V]{key: string(key), value: value}
	t.entries[e.key], t.last, e.next = e, e, e
	return &e.value
}

// Values gives all, in no order.
func (t *Table[V]) Values(yield func(*V) bool) {
	for _, e := range t.entries {
		if !yield(&e.value) {
			return
		}
	}
}
