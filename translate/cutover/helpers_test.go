package cutover

import "strings"

func words(text string) []string { return strings.Fields(text) }
