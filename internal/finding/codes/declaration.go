package codes

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
)

// Declaration describes one finding code. The code also needs a page, docs/codes/MM2D-nnn.md, and a case in fixtures/expected.
type Declaration struct {
	Code     Code         // set by declare
	Slug     slugs.Slug   // readable name of the code, such as "cluster-unreachable"
	Slugs    []slugs.Slug // names of more specific rules that share this code; each belongs to exactly one code
	Severity Severity     // a default, which a finding may override; it rises to that of the gravest finding that it explains
	Stage    Stage
	Title    string // about 60 characters at most, so that a headline fits on one line

	// Headline is the title with the finding's objects, such as "{group} {has|have} a negative offset on {target}". Title stands in
	// for a headline that is empty, or that names an object which the finding lacks.
	Headline string
	// Label says in a cell of a table why a group has its outcome. The words of Slug stand in for an empty one.
	Label string

	// Breaks is set if the findings break a link of the chain. One that blocks it explains the symptoms that come later in the chain.
	Breaks Breakage
	// UndoneJob is set if the findings say what has stopped, and often not why. The log and the settings of that job may explain them.
	UndoneJob Job
	// Explains has the further codes whose findings follow from this one, wherever it covers their group, topic and partition. Of two
	// such causes, the lower number wins. A cause that needs a condition, or another order, is in diagnose/internal/causes/cause_table.go.
	Explains []Code
}

var declarations []Declaration

// All returns the declarations in the order of their numbers. The caller must not change them.
func All() []Declaration { return declarations }

// declare returns a value only so that it can be called beside the code's constant, outside a function.
func declare(code Code, d Declaration) Code {
	d.Code = code
	at, _ := slices.BinarySearchFunc(declarations, code, func(other Declaration, code Code) int { return int(other.Code - code) })
	declarations = slices.Insert(declarations, at, d)
	return code
}
