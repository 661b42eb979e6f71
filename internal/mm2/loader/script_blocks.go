package loader

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
)

var shellToken = lazy.MustCompile(`;[;&]|[;&|()]|[^\s;&|()]+`)

// blockTracker follows the conditions and functions of a script, from some command on. It takes words in strings for
// keywords too, since it is safe to doubt that two commands run together.
type blockTracker struct {
	depth   int  // the blocks that have been opened since, and are still open
	hasLeft bool // the command's own branch has ended
}

func (b *blockTracker) read(commands string) {
	startsCommand := true
	for _, token := range shellToken.FindAllString(commands, -1) {
		switch {
		case token == "{", startsCommand && (token == "if" || token == "case"):
			b.depth++
		case startsCommand && (token == "fi" || token == "esac" || token == "}"):
			b.hasLeft = b.hasLeft || b.depth == 0
			b.depth--
		case token == ";;", token == ";&", startsCommand && (token == "else" || token == "elif"):
			b.hasLeft = b.hasLeft || b.depth == 0
		}
		startsCommand = slices.Contains([]string{";", ";;", ";&", "&", "|", "(", ")", "{", "then", "else", "do"}, token)
	}
}

func (b *blockTracker) isInSameBranch() bool { return b.depth == 0 && !b.hasLeft }
