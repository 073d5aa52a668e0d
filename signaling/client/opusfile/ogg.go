package opusfile

import (
	"errors"
	"fmt"
	"io"

	"hubbub/sfu/opus/ogg"
)

// readPage returns the next page, or io.EOF if the input ends between pages.
func readPage(pages *ogg.Reader) (ogg.Page, error) {
	p, err := pages.Next()
	if err == nil && !pages.Intact() {
		return ogg.Page{}, FormatError("it is damaged: an Ogg page has a wrong checksum")
	}
	return p, readError(err)
}

// readError translates an error of [ogg.Reader].
func readError(err error) error {
	switch {
	case err == nil, errors.Is(err, io.EOF):
		return err
	case errors.Is(err, ogg.ErrNoPage):
		return FormatError("it is not an Ogg file, or it is damaged")
	case errors.Is(err, io.ErrUnexpectedEOF):
		return FormatError("it is truncated")
	}
	return fmt.Errorf("reading the Ogg file: %w", err)
}
