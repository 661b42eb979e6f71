package obstacle

import "strings"

func words(text string) []string { return strings.Fields(text) }
