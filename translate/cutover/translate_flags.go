package cutover

import "strings"

// flagsOfTranslate are those that the planner advises, and that cutover lacks.
var flagsOfTranslate = []string{
	"--all-groups", "--include-streams", "--no-records", "--by-content", "--from-file", "--position", "--group-map",
	"--topic-map", "--plan-out",
}

// withCommandOfFlags says which flags in a plan's advice need another command, unless the advice does.
func withCommandOfFlags(advice string) string {
	var lacking []string
	for _, flag := range flagsOfTranslate {
		if strings.Contains(advice, flag) && !strings.Contains(advice, "translate "+flag) {
			lacking = append(lacking, flag)
		}
	}
	if len(lacking) == 0 {
		return advice
	}
	return advice + " (with mm2doctor translate: cutover has no " + strings.Join(lacking, " or ") + ")"
}
