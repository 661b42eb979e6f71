package logs

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/task"
)

// maxTraceLen is the size in bytes to which a stack trace is truncated.
const maxTraceLen = 16 << 10

// event is one log entry: its first line and any stack trace below it.
type event struct {
	timestamp  int64 // ms; 0 if there is none
	level      string
	message    string // the line without timestamp, level and logger
	logger     string // logger class; empty if the layout omits it
	trace      string // only kept for warnings and errors
	prefix     string // prefix that kubectl or a log collector added to each line
	secondLine string // of a message below WARN; it may name an exception
	line       int64  // number of the first line
	lines      int64
	lacksLevel bool // level is assumed: the event is a bare stack trace or message
}

func (e *event) isWarningOrError() bool {
	return e.level == "WARN" || e.level == "ERROR" || e.level == "FATAL"
}

// text formats the event as input for bugs.MatchLog.
func (e *event) text() string {
	s := e.level + " " + e.message
	if e.trace != "" {
		s += "\n" + e.trace
	}
	return s
}

// withoutPrefix removes the log collector's prefix from a line of the event's stack trace.
func (e *event) withoutPrefix(line string) string {
	if n := len(e.prefix); len(line) >= n && equalExceptDigits(line[:n], e.prefix) {
		return line[n:]
	}
	return line
}

func truncate(s string, n int) string { return s[:min(len(s), n)] }

const batchSize = 128

// readEvents calls see for each log event in order, while a second goroutine parses ahead.
func readEvents(r io.Reader, see func(*event)) (lines int64, err error) {
	full, empty := make(chan []event, 1), make(chan []event, 3)
	for range cap(empty) {
		empty <- nil
	}
	parsing := task.Run(func() {
		defer close(full)
		batch := <-empty
		lines, err = eachEvent(r, func(e *event) {
			if batch = append(batch, *e); len(batch) == batchSize {
				full <- batch
				batch = <-empty
			}
		})
		full <- batch
	})
	for batch := range full {
		for i := range batch {
			see(&batch[i])
		}
		empty <- batch[:0]
	}
	parsing.Wait()
	return lines, err
}

func eachEvent(r io.Reader, see func(*event)) (lines int64, err error) {
	var now event
	var trace []byte
	var above string
	flush := func() {
		if now.level != "" {
			now.trace += strings.TrimSuffix(string(trace), "\n")
			now.rejoin()
			see(&now)
		}
	}
	defer flush()
	err = eachLine(r, func(line string) {
		lines++
		e, begins := parseLine(line)
		if !begins && mayStartBareEvent(&now, above, e.message) && StartsErrorWithoutLevel(e.message) {
			e, begins = bareEvent(e.message), true
		}
		switch above = line; {
		case begins:
			flush()
			now, trace = e, trace[:0]
			now.line = lines
		case now.isWarningOrError() && len(trace) < maxTraceLen:
			trace = append(append(trace, truncate(now.withoutPrefix(e.message), maxTraceLen-len(trace))...), '\n')
		case now.lines == 1:
			now.secondLine = now.withoutPrefix(e.message)
		}
		now.lines++
	})
	return lines, err
}

// mayStartBareEvent reports whether line, which has no log level, may start a new event rather than continue the
// current one, now. above is the previous line. A stack trace directly below a log line of any level belongs to that
// line, but the JVM can print an uncaught exception anywhere.
func mayStartBareEvent(now *event, above, line string) bool {
	if now.level == "" || strings.HasPrefix(line, "Exception") {
		return true
	}
	isApart := strings.TrimSpace(above) == "" && (now.lines > 2 || !now.isWarningOrError())
	return (now.lacksLevel || isApart) && !strings.Contains(line, "Caused by: ")
}

// eachLine calls see for each line, truncating overlong ones. Lines share their backing memory, so callers must clone what they keep.
func eachLine(r io.Reader, see func(string)) error {
	in := bufio.NewReaderSize(r, limit.LogLineBytes)
	for {
		raw, err := in.ReadSlice('\n')
		first := string(raw)
		for errors.Is(err, bufio.ErrBufferFull) {
			_, err = in.ReadSlice('\n')
		}
		if err != nil && !errors.Is(err, io.EOF) {
			return err
		}
		buffered, _ := in.Peek(in.Buffered())
		others := string(buffered[:bytes.LastIndexByte(buffered, '\n')+1])
		_, _ = in.Discard(len(others)) // discarding buffered bytes cannot fail
		for _, text := range []string{first, others} {
			// Mail and ticket systems turn some spaces into no-break spaces.
			for line := range strings.Lines(strings.ReplaceAll(text, "\u00a0", " ")) {
				see(strings.TrimRight(strings.TrimSuffix(line, "\n"), "\r"))
			}
		}
		if err != nil {
			return nil
		}
	}
}
