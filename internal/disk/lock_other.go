//go:build !unix && !windows

package disk

import "os"

func Lock(*os.File) error { return nil }

func isNotSupported(error) bool { return true }
