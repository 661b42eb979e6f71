package scope

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/problem"
)

func words(text string) []string { return strings.Fields(text) }

func isRefusal(err error) bool { return problem.KindOf(err) == problem.WriteRefused }
