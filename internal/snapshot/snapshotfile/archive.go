package snapshotfile

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"io"
	"path"
	"strings"
	"time"

	"github.com/klauspost/compress/gzip"

	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

const memberName = "snapshot.json"

var gzipMagic = []byte{0x1f, 0x8b}

// WriteByExtension writes s as a tar.gz archive if name ends in .tar.gz or .tgz, and as JSON otherwise.
func WriteByExtension(name string, w io.Writer, s *snapshot.Snapshot) error {
	if name = strings.ToLower(name); !strings.HasSuffix(name, ".tar.gz") && !strings.HasSuffix(name, ".tgz") {
		return WriteJSON(w, s)
	}
	var size byteCounter // the tar header needs the size before the content
	if err := WriteJSON(&size, s); err != nil {
		return err
	}
	packed := gzip.NewWriter(w)
	archive := tar.NewWriter(packed)
	if err := archive.WriteHeader(&tar.Header{Name: memberName, Mode: 0o600, Size: int64(size), ModTime: time.UnixMilli(s.TakenAt)}); err != nil {
		return err
	}
	return errors.Join(WriteJSON(archive, s), archive.Close(), packed.Close())
}

type byteCounter int64

func (c *byteCounter) Write(b []byte) (int, error) {
	*c += byteCounter(len(b))
	return len(b), nil
}

// decompress opens a tar.gz or gzip file. The first reader yields the snapshot JSON; drain the second afterwards to verify the checksum.
func decompress(r io.Reader) (text, rest io.Reader, err error) {
	packed, err := gzip.NewReader(r)
	if err != nil {
		return nil, nil, err
	}
	head, rest := limit.Peek(limit.Archive.Reader("", packed))
	if !isTar(head) {
		return rest, rest, nil
	}
	for archive := tar.NewReader(rest); ; {
		h, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return nil, nil, fmt.Errorf("it does not contain %s", memberName)
		}
		if err != nil {
			return nil, nil, err
		}
		if path.Base(h.Name) == memberName {
			return limit.WithSize(archive, h.Size), rest, nil
		}
		if err := limit.Archive.Check("", h.Size); err != nil {
			return nil, nil, err
		}
	}
}

func isTar(head []byte) bool { return len(head) > 262 && string(head[257:262]) == "ustar" }

// gunzipHead returns the first decompressed bytes of a gzip file, or nil if head is not gzip data.
func gunzipHead(head []byte) []byte {
	packed, err := gzip.NewReader(bytes.NewReader(head))
	if err != nil {
		return nil
	}
	plain, _ := io.ReadAll(io.LimitReader(packed, 512)) // head is only the start of the file, so an unexpected EOF is normal
	return plain
}

func IsSnapshotFile(head []byte) bool {
	plain := gunzipHead(head)
	return IsSnapshotJSON(head) || IsSnapshotJSON(plain) || isTar(plain) && bytes.HasPrefix(plain, []byte(memberName+"\x00"))
}

func IsTarGz(head []byte) bool { return isTar(gunzipHead(head)) }

// ReadJSONOrArchive reads a snapshot, compressed or not. name is only used in error messages.
func ReadJSONOrArchive(name string, file io.Reader) (*snapshot.Snapshot, error) {
	head, r := limit.Peek(file)
	if !bytes.HasPrefix(head, gzipMagic) {
		return ReadJSON(name, r)
	}
	text, rest, err := decompress(r)
	if _, tooLarge := errors.AsType[*limit.Error](err); tooLarge {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: not a snapshot from mm2doctor capture: %w; if it contains logs or command output, "+
			"extract it and pass the files", name, err)
	}
	s, err := ReadJSON(name, text)
	if err != nil {
		return nil, err
	}
	_, err = io.Copy(io.Discard, rest) // read to the end to verify the gzip checksum
	if _, tooLarge := errors.AsType[*limit.Error](err); tooLarge {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: the archive is corrupt or truncated (%w); copy it again", name, err)
	}
	return s, nil
}
