package limit

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/iotest"
)

var small = Size{100 << 10, "a test", "send less"}

const refusal = "in: larger than 100 KiB, the limit for a test; send less"

func TestReadAllAtAndAboveTheLimit(t *testing.T) {
	content := make([]byte, small.Bytes)
	rand.NewChaCha8([32]byte{}).Read(content)
	for _, announced := range []int64{-1, 0, 7, small.Bytes} { // a file may grow while it is read
		got, err := small.ReadAll("in", WithSize(iotest.HalfReader(bytes.NewReader(content)), announced))
		if err != nil || !bytes.Equal(got, content) {
			t.Errorf("announced as %d: %d bytes, %v", announced, len(got), err)
		}
	}
	_, peeked := Peek(WithSize(iotest.ErrReader(io.ErrClosedPipe), small.Bytes+1))
	for name, r := range map[string]io.Reader{
		"one byte more":           bytes.NewReader(append(content, 0)),
		"endless":                 rand.NewChaCha8([32]byte{}),
		"by its size, after Peek": peeked,
	} {
		if got, err := small.ReadAll("in", r); got != nil || err == nil || err.Error() != refusal {
			t.Errorf("%s: %d bytes, %v", name, len(got), err)
		}
	}
	if _, err := io.Copy(io.Discard, small.Reader("in", rand.NewChaCha8([32]byte{}))); err == nil || err.Error() != refusal {
		t.Errorf("Reader: %v", err)
	}
}

func TestReadLineLimitsLinesNotTheInput(t *testing.T) {
	longest := strings.Repeat("x", int(small.Bytes)-1) + "\n"
	r := bufio.NewReader(strings.NewReader(longest + "\n" + longest + "x" + longest))
	for i, want := range []string{longest, "\n", longest} {
		if got, err := small.ReadLine(r); err != nil || string(got) != want {
			t.Errorf("line %d: %d bytes, %v", i+1, len(got), err)
		}
	}
	if _, err := small.ReadLine(r); !errors.As(err, new(*Error)) {
		t.Errorf("one byte more: %v", err)
	}
	if got, err := small.ReadLine(bufio.NewReader(strings.NewReader("cut"))); string(got) != "cut" || err != io.EOF {
		t.Errorf("without a newline: %q, %v", got, err)
	}
}

func TestPeekKeepsAReadError(t *testing.T) {
	head, whole := Peek(iotest.TimeoutReader(strings.NewReader("start"))) // fails once, then reports the end
	if all, err := io.ReadAll(whole); string(head) != "start" || string(all) != "start" || !errors.Is(err, iotest.ErrTimeout) {
		t.Errorf("%q, %q, %v", head, all, err)
	}
}
