package lint

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

// location is a position in a configuration file, with the key that a finding there is about.
type location struct {
	file      string
	line, col int
	key       string
}

func locationOf(p loader.Position) location {
	return location{file: p.File, line: p.Line, col: p.Column}
}

func settingLocation(e conf.EffectiveSetting) location {
	return location{e.File, e.Line, e.Column, e.OriginalKey}
}

func (l location) withKey(key string) location {
	l.key = key
	return l
}

func (l location) subject() finding.Subject {
	return finding.Subject{File: l.file, Line: l.line, Column: l.col, Key: l.key}
}

func (l location) String() string {
	if l.line == 0 {
		return l.file
	}
	return fmt.Sprintf("%s:%d", l.file, l.line)
}

func compareLines(a, b location) int { return a.line - b.line }
