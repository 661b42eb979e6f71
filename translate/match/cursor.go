package match

import "errors"

// errBudget says that as many records were read as may be.
var errBudget = errors.New("the read budget is used up")

// cursor goes forward over the data records of one side.
type cursor struct {
	side  Side
	next  int64 // not read yet
	end   int64
	skips Flags // records with any of these are left out
	saw   Flags // of all records that were read
	buf   []Record
	own   []Record // room for buf, once the side's own list does not do
	head  int
	spent *int // records read by both cursors
	most  int
	chunk int64 // offsets to read at once: more with each read
}

// firstChunk is how many offsets are read at first: most walks are short.
const firstChunk = 64

// peek gives the i-th record from here; ok is false beyond the end.
func (c *cursor) peek(i int) (r Record, ok bool, err error) {
	for c.head+i >= len(c.buf) {
		if c.next >= c.end {
			return Record{}, false, nil
		}
		if *c.spent >= c.most {
			return Record{}, false, errBudget
		}
		c.chunk = max(firstChunk, min(2*c.chunk, 4096))
		rs, next, err := c.side.Read(c.next, min(c.end, c.next+c.chunk))
		if err != nil {
			return Record{}, false, err
		}
		if next <= c.next {
			return Record{}, false, errors.New("reading makes no progress")
		}
		c.next = next
		*c.spent += len(rs)
		c.take(rs)
	}
	return c.buf[c.head+i], true, nil
}

// take copies nothing for a walk that ends within its first read, as most do.
func (c *cursor) take(rs []Record) {
	var flags Flags
	for i := range rs {
		flags |= rs[i].Flags
	}
	c.saw |= flags
	if len(c.buf) == 0 && flags&c.skips == 0 {
		c.buf = rs
		return
	}
	if isBorrowed := len(c.own) == 0; isBorrowed || c.head > 4096 && c.head > len(c.buf)/2 {
		c.own, c.head = append(c.own[:0], c.buf[c.head:]...), 0
	}
	for i := range rs {
		if rs[i].Flags&c.skips == 0 {
			c.own = append(c.own, rs[i])
		}
	}
	c.buf = c.own
}

func (c *cursor) skip(n int) { c.head += n }

// window gives up to n records from here, and whether there are no more after them.
func (c *cursor) window(n int) (rs []Record, last bool, err error) {
	_, ok, err := c.peek(n)
	if err != nil {
		return nil, false, err
	}
	rest := c.buf[c.head:]
	return rest[:min(n, len(rest))], !ok, nil
}

func data(r Record) bool      { return !r.Has(Control) }
func committed(r Record) bool { return r.Flags&(Control|Aborted) == 0 }

func everything(Record) bool { return true }
