package cmd

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding/option"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
)

// Advice sends the operator to translate for any option that cutover does not list.
func TestCommandsHaveTheOptionsThatTheyOffer(t *testing.T) {
	source, err := os.ReadFile("../internal/finding/option/option.go")
	if err != nil {
		t.Fatal(err)
	}
	var all []option.Option
	for _, declaration := range regexp.MustCompile(`Option = "(.+)"`).FindAllSubmatch(source, -1) {
		all = append(all, option.Option(declaration[1]))
	}
	offers := map[string][]option.Option{"translate": all, "cutover check": cutover.Options, "cutover run": cutover.Options}
	for name, offered := range offers {
		command, _, err := NewRoot(&term.Streams{}).Find(strings.Fields(name))
		if err != nil {
			t.Fatal(err)
		}
		declared := slices.DeleteFunc(slices.Clone(all), func(o option.Option) bool { return command.Flag(string(o)) == nil })
		if !slices.Equal(slices.Sorted(slices.Values(declared)), slices.Sorted(slices.Values(offered))) {
			t.Errorf("%s has %v, but offers %v", name, declared, offered)
		}
	}
}
