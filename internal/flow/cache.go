package flow

// lazy computes a value on first use.
type lazy[T any] struct {
	value T
	isSet bool
}

func (k *lazy[T]) get(answer func() T) *T {
	if !k.isSet {
		k.value = answer()
		k.isSet = true
	}
	return &k.value
}

// Cache identifies a result of type T that is computed once for each model, flow, group, partition or group partition. Declare one
// package-level variable for each result. The results are stored in the Model, so different models can use the variable
// at the same time.
type Cache[T any] struct {
	_ byte // the variable's address is the key, and variables of size zero may share an address
}

// PerModel returns compute(model), which it calls only once.
func (c *Cache[T]) PerModel(model *Model, compute func(*Model) T) T {
	return *c.entryIn(&model.cache).get(func() T { return compute(model) })
}

// PerFlow returns compute(f), which it calls only once for the flow.
func (c *Cache[T]) PerFlow(f *Flow, compute func(*Flow) T) T {
	return *c.entryIn(&f.cache).get(func() T { return compute(f) })
}

// PerGroup returns compute(f, group), which it calls only once for the group.
func (c *Cache[T]) PerGroup(f *Flow, group string, compute func(*Flow, string) T) T {
	return *c.entryIn(&f.resolveGroup(group).cache).get(func() T { return compute(f, group) })
}

// PerPartition returns compute(row), which it calls only once for the source partition. All groups share the result.
func (c *Cache[T]) PerPartition(row GroupPartition, compute func(GroupPartition) T) T {
	return *c.entryIn(&row.partition.cache).get(func() T { return compute(row) })
}

// PerGroupPartition returns compute(row), which it calls only once for the group partition.
func (c *Cache[T]) PerGroupPartition(row GroupPartition, compute func(GroupPartition) T) T {
	return *c.entryIn(&row.cache).get(func() T { return compute(row) })
}

// cacheEntry pairs a *Cache[T] with its *lazy[T]. There are so few in one place that a list is faster than a map.
type cacheEntry struct{ key, value any }

func (c *Cache[T]) entryIn(entries *[]cacheEntry) *lazy[T] {
	for _, entry := range *entries {
		if entry.key == c {
			return entry.value.(*lazy[T])
		}
	}
	value := new(lazy[T])
	*entries = append(*entries, cacheEntry{c, value})
	return value
}
