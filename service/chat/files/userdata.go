package files

import (
	"bytes"
	"context"
	"errors"
	"io"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/userdata"
	"hubbub/api/wire"
	"hubbub/internal/storage/blob"
	"hubbub/service/chat/files/filedb"
)

// userData exports and deletes a user's files.
func (f *Files) userData() userdata.Provider {
	return userdata.Provider{
		Name: "files", Stage: userdata.Referenced,
		Export: func(ctx context.Context, who identity.Identity, write func(any) error) error {
			return f.eachExported(ctx, who, func(k filedb.Stored) error { return write(k.File) })
		},
		Files: func(ctx context.Context, who identity.Identity, each func(userdata.File) error) error {
			return f.eachExported(ctx, who, func(k filedb.Stored) error {
				if err := f.exportTranscript(ctx, k, each); err != nil {
					return err
				}
				return each(f.exportedContent(k))
			})
		},
		Erase: func(ctx context.Context, user string) error { return f.cfg.Store.Remove(ctx, user, "") },
	}
}

// eachExported visits the user's own uploads, and the recordings they started and may still download. A recording holds
// other people's voices, so it belongs to its room.
func (f *Files) eachExported(ctx context.Context, who identity.Identity, visit func(filedb.Stored) error) error {
	return f.cfg.Store.Each(ctx, who.User.ID, func(k filedb.Stored) error {
		if k.Recording != nil {
			err := f.cfg.MayRead(ctx, caller.Caller{Identity: who}, k.Conversation)
			if _, refused := errors.AsType[*wire.Error](err); refused {
				return nil
			} else if err != nil {
				return err
			}
		}
		return visit(k)
	})
}

func (f *Files) exportedContent(k filedb.Stored) userdata.File {
	name := FitName(k.Name, MaxName-len(k.ID)-1) // the ZIP puts the id and a hyphen before it
	return userdata.File{ID: k.ID, Name: name, Open: func(ctx context.Context) (io.ReadCloser, error) {
		content := f.cfg.Store.Open(ctx, k)
		err := content.Check()
		if errors.Is(err, blob.ErrNotFound) {
			return nil, userdata.ErrGone
		}
		return content, err
	}}
}

// exportTranscript exports a file's transcript, if it has one.
func (f *Files) exportTranscript(ctx context.Context, k filedb.Stored, each func(userdata.File) error) error {
	if k.Recording == nil || k.Recording.Transcript == "" {
		return nil
	}
	lines, err := f.cfg.Transcripts.Lines(ctx, k.ID)
	if err != nil {
		return err
	}
	return each(userdata.File{ID: k.ID, Name: "transcript.vtt", Open: func(context.Context) (io.ReadCloser, error) {
		return io.NopCloser(bytes.NewReader(f.cfg.Transcripts.WebVTT(k.Recording, lines))), nil
	}})
}
