package fetch

import (
	"slices"
	"sort"
)

// pageList has pages of one partition. They are sorted by offset, and do not overlap.
type pageList []*page

// indexAbove returns the index of the first page that begins above an offset.
func (ps pageList) indexAbove(offset int64) int {
	return sort.Search(len(ps), func(i int) bool { return ps[i].from > offset })
}

// find returns the page that covers an offset, or nil.
func (ps pageList) find(offset int64) *page {
	if i := ps.indexAbove(offset) - 1; i >= 0 && offset < ps[i].next {
		return ps[i]
	}
	return nil
}

// nextStart returns where the first page above an offset begins, or noLimit.
func (ps pageList) nextStart(offset int64) int64 {
	if i := ps.indexAbove(offset); i < len(ps) {
		return ps[i].from
	}
	return noLimit
}

// insert trims p to the uncovered range around an offset, which no page may cover yet, and adds it.
func (ps *pageList) insert(p *page, offset int64) {
	i, from := ps.indexAbove(offset), p.from
	if i > 0 {
		from = max(from, (*ps)[i-1].next)
	}
	p.trim(from, min(p.next, ps.nextStart(offset)))
	*ps = slices.Insert(*ps, i, p)
}

func (ps *pageList) remove(p *page) {
	i := ps.indexAbove(p.from) - 1
	*ps = slices.Delete(*ps, i, i+1)
}
