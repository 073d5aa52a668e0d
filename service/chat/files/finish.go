package files

import (
	"context"
	"errors"
	"image"
	"io"
	"net/http"
	"os"
	"time"

	"hubbub/api/caller"
	"hubbub/api/wire"
	"hubbub/internal/imaging"
	"hubbub/internal/imaging/geotag"
	"hubbub/internal/storage/blob"
	"hubbub/service/chat/files/filedb"
)

const (
	// thumbnailSize is a thumbnail's longer side in pixels: twice its display size, for 2x screens.
	thumbnailSize = 800
	// smallImageBytes is the size up to which an image within thumbnailSize needs no thumbnail.
	smallImageBytes = 200 << 10
	// Per-network rate limit for resizing. Images beyond it get no thumbnail.
	megapixelsPerSecond = 10
	megapixelBurst      = 1000
	// queueTimeout is how long an image waits for the resize queue before going without a thumbnail.
	queueTimeout = 20 * time.Second
	// finishTimeout limits processing, which continues if the client disconnects.
	finishTimeout = 5 * time.Minute
)

// finish processes a fully received upload and makes it attachable. It is idempotent. A rejected file is deleted.
func (f *Files) finish(ctx context.Context, c caller.Caller, u filedb.Upload) error {
	if u.Complete {
		return nil
	}
	_, err, _ := f.finishing.Do(u.ID, func() (any, error) {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), finishTimeout)
		defer cancel()
		// Another request may have finished it since the caller's lookup.
		now, err := f.cfg.Store.Upload(ctx, u.ID, u.Owner)
		if err != nil || now.Complete {
			return nil, err
		}
		err = f.process(ctx, c, now)
		if _, refused := errors.AsType[*wire.Error](err); refused {
			err = errors.Join(f.count(err), f.cfg.Store.Remove(ctx, u.Owner, u.ID))
		}
		return nil, err
	})
	return err
}

// process detects a file's type and stores it. Images lose their metadata, and other files their location data. An
// unreadable image is stored as a plain file.
func (f *Files) process(ctx context.Context, c caller.Caller, u filedb.Upload) error {
	blobs := f.cfg.Store.Blobs
	content, err := blobs.Create()
	if err != nil {
		return err
	}
	defer blob.Discard(content)
	if err := f.cfg.Store.Collect(ctx, u, content); err != nil {
		return err
	}
	head := make([]byte, sniffLen)
	n, err := content.ReadAt(head, 0)
	if err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	u.Type, u.Kind = typeOf(head[:n], u.File)
	u.Size = u.Length
	damaged := false
	if imaging.TypeOf(head[:n]) != "" {
		err := f.storeImage(ctx, c, u, content)
		if damaged = errors.Is(err, imaging.ErrUnreadable); !damaged {
			return asRejection(err)
		}
		u.Type, u.Kind = octets, filedb.KindFile
	}
	if err := geotag.Erase(content, u.Length); err != nil {
		return asRejection(err)
	}
	if damaged || u.Type == octets && hasImageExtension(u.Name) {
		if err := geotag.Search(content, u.Length); err != nil {
			return asRejection(err)
		}
	}
	if u.Type == avif || u.Type == heic {
		if u.Width, u.Height, err = sizeOf(content); err != nil {
			return err
		}
	}
	return f.cfg.Store.Complete(ctx, u, content, nil)
}

// sizeOf returns the dimensions of an AVIF or HEIC image, or 0 if unknown.
func sizeOf(content io.ReaderAt) (width, height int, err error) {
	head := make([]byte, imaging.HEIFHeaderSize)
	n, err := content.ReadAt(head, 0)
	if err != nil && !errors.Is(err, io.EOF) {
		return 0, 0, err
	}
	width, height = imaging.HEIFSize(head[:n])
	return width, height, nil
}

// storeImage stores an image without its metadata. It returns picture.ErrUnreadable if the file is not an image.
func (f *Files) storeImage(ctx context.Context, c caller.Caller, u filedb.Upload, content *os.File) error {
	clean, err := f.cfg.Store.Blobs.Create()
	if err != nil {
		return err
	}
	defer blob.Discard(clean)
	if _, err := content.Seek(0, io.SeekStart); err != nil {
		return err
	}
	info, err := imaging.Strip(clean, content)
	if err != nil {
		return err
	}
	u.Type, u.Width, u.Height = info.Type, info.Width, info.Height
	if u.Size, err = clean.Seek(0, io.SeekEnd); err != nil {
		return err
	}
	// In a damaged file, retained segments may contain metadata.
	if err := geotag.Search(clean, u.Size); err != nil {
		return err
	}
	preview, err := f.thumbnail(ctx, c, &u, clean, info)
	if err != nil {
		return err
	}
	if preview != nil {
		defer blob.Discard(preview)
	}
	return f.cfg.Store.Complete(ctx, u, clean, preview)
}

// thumbnail creates a thumbnail, or returns nil if none is needed or possible.
func (f *Files) thumbnail(
	ctx context.Context, c caller.Caller, u *filedb.Upload, clean *os.File, info imaging.Info,
) (*os.File, error) {
	fit := imaging.Within(thumbnailSize)
	_, width, _ := fit(image.Rect(0, 0, info.Width, info.Height))
	if width == info.Width && u.Size <= smallImageBytes || !info.PreservesColors() ||
		f.pixels.AdmitAmount(c.Received, c.QuotaKey.Network, 1+info.Width*info.Height/1_000_000) > 0 {
		return nil, nil
	}
	if _, err := clean.Seek(0, io.SeekStart); err != nil {
		return nil, err
	}
	waiting, cancel := context.WithTimeout(ctx, queueTimeout)
	defer cancel()
	done, ok := f.cfg.ImageQueue.Acquire(waiting, c.QuotaKey)
	if !ok {
		return nil, nil
	}
	small, err := func() (imaging.Thumbnail, error) {
		defer done()
		return imaging.Resize(clean, info, fit)
	}()
	if errors.Is(err, imaging.ErrUnsupported) || errors.Is(err, imaging.ErrUnreadable) ||
		err == nil && int64(len(small.Content)) >= u.Size {
		return nil, nil // browsers may still display it
	}
	if err != nil {
		return nil, err
	}
	preview, err := f.cfg.Store.Blobs.Create()
	if err != nil {
		return nil, err
	}
	if _, err := preview.Write(small.Content); err != nil {
		blob.Discard(preview)
		return nil, err
	}
	u.Preview = &filedb.Size{Width: small.Width, Height: small.Height}
	return preview, nil
}

// asRejection maps a processing error to a protocol error.
func asRejection(err error) error {
	switch {
	case errors.Is(err, imaging.ErrTooLarge):
		return wire.TooLarge("%s", err)
	case errors.Is(err, geotag.ErrUnreadable):
		return wire.NewError(http.StatusUnsupportedMediaType, "invalid", "%s", err)
	}
	return err
}
