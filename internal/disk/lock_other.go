//go:build !unix && !windows

package disk

import "os"

func Lock(*os.File) error { return nil }

func isLockedByOther(*os.File) bool { return false }

func isNotSupported(error) bool { return true }
