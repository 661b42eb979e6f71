//go:build !unix && !windows

package disk

import "os"

func Lock(*os.File) error { return nil }

func notSupported(error) bool { return true }
