package cli

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/kube"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// takeHistoryArgument sets o.History, and returns the other arguments.
func (o *CommonOptions) takeHistoryArgument(args []string) (others []string, err error) {
	o.History = &history.Reader{Store: history.Store{Dir: history.DefaultDir}, Note: o.note}
	for i, arg := range args {
		store, isStore := history.StoreAt(arg)
		followsInput := i > 0 || len(o.ConnectURL)+len(o.Source) > 0 || strings.HasSuffix(arg, "/")
		if !isStore && isService(o.command) && followsInput && mayBecomeHistory(arg) {
			o.Streams.Notef("%s has no wave yet, and is taken for the directory of cutover's history", arg)
			isStore = true
		}
		if isStore {
			o.History.Store, o.History.IsArgument = store, true
		} else {
			others = append(others, arg)
		}
	}
	if o.History.IsArgument {
		_, err = o.History.Store.Waves()
	}
	return others, err
}

// mayBecomeHistory reports whether an argument is a directory, or looks like the name of one. A service starts before
// the first wave, but a mistyped file name must remain an error.
func mayBecomeHistory(arg string) bool {
	info, err := os.Stat(arg)
	if err == nil {
		return info.IsDir()
	}
	isOtherInput := arg == "" || arg == "-" || kube.IsReference(arg) || strings.ContainsAny(arg, ":=")
	return errors.Is(err, fs.ErrNotExist) && filepath.Ext(arg) == "" && !isOtherInput
}

// setDefaultHistory sets the directory that applies unless an argument or --dir names another.
func (o *CommonOptions) setDefaultHistory(dir string) {
	o.History.Store.ConfiguredDir = dir
	if !o.History.IsArgument {
		o.History.Store.Dir = dir
	}
}

// findSecondHistory looks where waves may have gone while the history's directory was not configured, or did not apply.
// wasUsedBefore is set if this very command line would have put them there.
func (o *CommonOptions) findSecondHistory(wasUsedBefore bool) {
	store := &o.History.Store
	if store.ConfiguredDir == "" || realPath(store.Dir) != realPath(store.ConfiguredDir) {
		return
	}
	for _, dir := range o.usualHistoryDirs() {
		second, isStore := history.StoreAt(dir)
		if !isStore || realPath(dir) == realPath(store.Dir) {
			continue
		}
		relation := store.RelationTo(second)
		isOwn := relation == history.SameClusters || relation == history.Undecided && wasUsedBefore
		switch {
		case relation == history.Empty:
		case isOwn && store.SecondDir == "":
			store.SecondDir = dir
			o.Streams.Notef("%s also has waves, which are read too. Keep both directories, or move its files into %s", dir, store.Dir)
		case relation == history.SameNames:
			o.Streams.Notef("%s also has waves, which are not read, since %s has one of the same name. "+
				"Keep both directories; mm2doctor cutover status --dir %[1]s shows them", dir, store.Dir)
		default:
			o.Streams.Notef("%s also has waves, which are not read. If they are of this deployment, move their files into %s",
				dir, store.Dir)
		}
	}
}

func (o *CommonOptions) usualHistoryDirs() []string {
	if o.Pod.DataDir == "" {
		return []string{history.DefaultDir}
	}
	dirs := []string{o.Pod.DataDir}
	entries, _ := os.ReadDir(o.Pod.DataDir) // using the history reports a failure
	for _, e := range entries {
		if e.IsDir() {
			dirs = append(dirs, filepath.Join(o.Pod.DataDir, e.Name()))
		}
	}
	return dirs
}

// UseHistoryDir applies --dir.
func (o *CommonOptions) UseHistoryDir(dir string) {
	store := &o.History.Store
	switch realPath(dir) {
	case realPath(store.Dir):
	case realPath(cmp.Or(store.SecondDir, store.Dir)):
		store.SecondDir = store.Dir
	default:
		store.SecondDir = ""
	}
	store.Dir = dir
}

// HistoryArgs returns the argument with which a suggested command finds the same history, if it needs one.
func (o *CommonOptions) HistoryArgs() []string {
	if o.History == nil || !o.History.IsArgument {
		return nil
	}
	return []string{o.History.Store.Dir}
}
