package obstacle

import (
	"fmt"
	"io/fs"
	"testing"
)

func TestUnwritableHistory(t *testing.T) {
	for err, want := range map[error]outcome{
		nil:              {},
		fs.ErrPermission: {"unwritable-history[][]!", `Make "waves" writable`},
	} {
		want.check(t, fmt.Sprint(err), UnwritableHistory("waves", err))
	}
}
