//go:build !unix && !windows

package disk

import "os"

func Lock(*os.File) error { return nil }

func testLock(*os.File) lockState { return lockUnknown }

func isNotSupported(error) bool { return true }
