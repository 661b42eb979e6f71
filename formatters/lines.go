package formatters

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/keyed"
)

// Lines makes the lines of a long topic quickly. Its keys come again and again, and two plain records of one key differ in nothing but
// numbers: so the line of the first is kept as a form, and the others are filled in. Anything unusual is left to Entry.
type Lines struct {
	kind    Kind
	json    bool
	version Release
	forms   keyed.Table[*form] // by key; nil for one that is not wanted
	size    int
}

// form is a line without its numbers: what stands before the place (JSON only), before both offsets, and behind them.
type form struct{ beforePlace, beforeUp, beforeDown, end string }

// mostForms bounds the bytes that are kept; keys beyond that go the slow way.
const mostForms = 16 << 20

// NewLines gives Kafka's text of a release, or JSON.
func NewLines(kind Kind, json bool, v Release) *Lines {
	return &Lines{kind: kind, json: json, version: v}
}

// Learn takes the form of a record that was decoded. Records of a key that is not wanted get no line.
func (l *Lines) Learn(key []byte, e *Entry, wanted bool) {
	isPlain := e.Err == nil && e.Notes == nil && e.Kind != Heartbeat && e.Checkpoint.Metadata == ""
	if l.forms.Get(key) != nil || !isPlain || l.size > mostForms {
		return
	}
	blank := Entry{Kind: e.Kind, OffsetSync: e.OffsetSync, Checkpoint: e.Checkpoint}
	// Names come before the offsets, so that these are the last two of their look, whatever the names hold.
	blank.OffsetSync.Upstream, blank.OffsetSync.Downstream, blank.Checkpoint.Upstream, blank.Checkpoint.Downstream = 1, 2, 1, 2
	f, line := &form{}, blank.Text(l.version)
	if l.json {
		f.beforePlace, line, _ = strings.Cut(string(blank.JSON()), ",")
	}
	line += "\n"
	up, down := strings.LastIndexByte(line, '1'), strings.LastIndexByte(line, '2')
	f.beforeUp, f.beforeDown, f.end = line[:up], line[up+1:down], line[down+1:]
	if !wanted {
		f = nil
	}
	l.forms.Add(key, f)
	l.size += len(key) + len(line)
}

// Line is a record whose line is still to be made. It holds nothing of the record's bytes, and may be passed to another goroutine.
type Line struct {
	form     *form
	up, down int64
	at       Place
}

// Add adds a record's line to a list, if it is wanted. ok is false where the key was not learnt or the value is not plain.
func (l *Lines) Add(list []Line, key, value []byte, at Place) (_ []Line, ok bool) {
	var up, down int64
	if l.kind == OffsetSync {
		up, down, ok = PlainSyncValue(value)
	} else {
		up, down, ok = PlainCheckpointValue(value)
	}
	learnt := l.forms.Get(key)
	if !ok || learnt == nil || *learnt == nil {
		return list, ok && learnt != nil
	}
	list = append(list, Line{})
	line := &list[len(list)-1]
	line.form, line.up, line.down, line.at = *learnt, up, down, at
	return list, true
}

// Append adds the line with its end.
func (l *Line) Append(b []byte) []byte {
	f, at := l.form, &l.at
	if f.beforePlace != "" {
		b = append(b, f.beforePlace...)
		b = appendNumber(append(b, `,"recordPartition":`...), int64(at.Partition))
		b = appendNumber(append(b, `,"recordOffset":`...), at.Offset)
		b = appendNumber(append(b, `,"recordTimestamp":`...), at.Timestamp)
		b = append(b, ',')
	}
	b = appendNumber(append(b, f.beforeUp...), l.up)
	b = appendNumber(append(b, f.beforeDown...), l.down)
	return append(b, f.end...)
}
