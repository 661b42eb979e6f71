package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

const maxAnswerBytes = 4096

// Ask prints a prompt, and returns the operator's answer without surrounding spaces. It is empty at the end of the input.
func Ask(ctx context.Context, s *term.Streams, prompt string) (string, error) {
	fmt.Fprint(s.Err, prompt)
	var line []byte
	var err error
	if stopped := input.RunOrAbandon(ctx, func() { line, err = readLine(s.In) }); stopped != nil {
		fmt.Fprintln(s.Err) // end the prompt line after an interrupt
		return "", stopped
	}
	return strings.TrimSpace(string(line)), err
}

// readLine reads single bytes, since a buffer would swallow the answer to the next prompt.
func readLine(r io.Reader) (line []byte, _ error) {
	for next := make([]byte, 1); len(line) < maxAnswerBytes; line = append(line, next[0]) {
		switch _, err := io.ReadFull(r, next); {
		case errors.Is(err, io.EOF), err == nil && next[0] == '\n':
			return line, nil
		case err != nil:
			return nil, err
		}
	}
	return nil, fmt.Errorf("the answer is longer than %d bytes", maxAnswerBytes)
}
