package wire

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/s2"
	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
)

var errBatchTooLarge = errors.New("it exceeds the size limit for one batch")

const maxDecompressedBytes = 256 << 20

// decompressor decompresses the records of a batch into a buffer that the next call reuses.
type decompressor struct {
	limit int // maximum decompressed size of one batch; default maxDecompressedBytes
	buf   []byte
	gz    *gzip.Reader
	lz    *lz4.Reader
	zs    *zstd.Decoder
	br    bytes.Reader
}

func (i *decompressor) sizeLimit() int { return cmp.Or(i.limit, maxDecompressedBytes) }

func (i *decompressor) decompress(codec int, r []byte) (out []byte, err error) {
	defer func() { // a codec library may panic on corrupt input
		if p := recover(); p != nil {
			*i = decompressor{limit: i.limit}
			out, err = nil, fmt.Errorf("the codec cannot read it: %v", p)
		}
	}()
	switch codec {
	case 0:
		return r, nil
	case 1:
		i.br.Reset(r)
		if i.gz == nil {
			i.gz, err = gzip.NewReader(&i.br)
		} else {
			err = i.gz.Reset(&i.br)
		}
		if err != nil {
			i.gz = nil
			return nil, err
		}
		return i.readAll(i.gz)
	case 2:
		return i.snappy(r)
	case 3:
		i.br.Reset(r)
		if i.lz == nil {
			i.lz = lz4.NewReader(&i.br)
		} else {
			i.lz.Reset(&i.br)
		}
		return i.readAll(i.lz)
	case 4:
		if i.zs == nil {
			if i.zs, err = zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(uint64(i.sizeLimit()))); err != nil {
				return nil, err
			}
		}
		if out, err = i.zs.DecodeAll(r, i.buf[:0]); err != nil {
			return nil, err
		}
		i.buf = out
		return out, nil
	}
	return nil, fmt.Errorf("unknown compression codec %d", codec)
}

func (i *decompressor) readAll(r io.Reader) ([]byte, error) {
	b := bytes.NewBuffer(i.buf[:0])
	if _, err := b.ReadFrom(io.LimitReader(r, int64(i.sizeLimit())+1)); err != nil {
		return nil, err
	}
	if b.Len() > i.sizeLimit() {
		return nil, errBatchTooLarge
	}
	i.buf = b.Bytes()
	return i.buf, nil
}

var xerial = []byte{0x82, 'S', 'N', 'A', 'P', 'P', 'Y', 0}

// snappy decompresses a raw snappy block or the xerial framing that Java producers write.
func (i *decompressor) snappy(r []byte) ([]byte, error) {
	i.buf = i.buf[:0]
	if !bytes.HasPrefix(r, xerial) {
		err := i.appendSnappyBlock(r)
		return i.buf, err
	}
	if len(r) < 16 {
		return nil, errTruncatedRecord
	}
	r = r[16:] // skip the xerial header: magic, version, compatible version
	for len(r) > 0 {
		if len(r) < 4 {
			return nil, errTruncatedRecord
		}
		n := int64(binary.BigEndian.Uint32(r))
		if r = r[4:]; n > int64(len(r)) {
			return nil, errTruncatedRecord
		}
		if err := i.appendSnappyBlock(r[:n]); err != nil {
			return nil, err
		}
		r = r[n:]
	}
	return i.buf, nil
}

func (i *decompressor) appendSnappyBlock(block []byte) error {
	n, err := s2.DecodedLen(block)
	if err != nil {
		return err
	}
	at := len(i.buf)
	if n > i.sizeLimit()-at {
		return errBatchTooLarge
	}
	i.buf = slices.Grow(i.buf, n)[:at+n]
	_, err = s2.Decode(i.buf[at:], block)
	return err
}
