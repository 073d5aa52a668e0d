package signaling

import (
	"bytes"
	"context"
	"errors"
	"io"

	"hubbub/api/identity"
	"hubbub/api/userdata"
	"hubbub/internal/storage/blob"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/chat/files"
	"hubbub/service/chat/files/filedb"
	"hubbub/service/media/transcript"
)

// exportedFiles returns how the files of an account are exported and deleted.
func (s *Server) exportedFiles(store *filedb.Store) userdata.Provider {
	return userdata.Provider{
		Name: "files",
		Export: func(ctx context.Context, who identity.Identity, write func(any) error) error {
			return s.eachExportedFile(ctx, store, who, func(k filedb.Stored) error { return write(k.File) })
		},
		Files: func(ctx context.Context, who identity.Identity, each func(userdata.File) error) error {
			return s.eachExportedFile(ctx, store, who, func(k filedb.Stored) error {
				// The ZIP puts the id and a hyphen before it.
				name := files.FitName(k.Name, files.MaxName-len(k.ID)-1)
				if err := exportTranscript(ctx, transcript.Reader{DB: s.cfg.Storage}, k, each); err != nil {
					return err
				}
				return each(userdata.File{ID: k.ID, Name: name, Open: func(ctx context.Context) (io.ReadCloser, error) {
					content := store.Open(ctx, k)
					err := content.Check()
					if errors.Is(err, blob.ErrNotFound) {
						return nil, userdata.ErrGone
					}
					return content, err
				}})
			})
		},
		Erase: func(ctx context.Context, user string) error { return store.Remove(ctx, user, "") },
	}
}

// eachExportedFile visits the user's own uploads, and the recordings they started and may still
// download. A recording holds other people's voices, so it belongs to its room.
func (s *Server) eachExportedFile(ctx context.Context, store *filedb.Store, who identity.Identity, visit func(filedb.Stored) error) error {
	return store.Each(ctx, who.User.ID, func(k filedb.Stored) error {
		if k.Recording != nil {
			if _, readable, err := s.posts.View(ctx, who, postdb.ID(k.Conversation)); !readable {
				return err
			}
		}
		return visit(k)
	})
}

// exportTranscript exports a file's transcript, if it has one.
func exportTranscript(ctx context.Context, transcripts files.Transcripts, k filedb.Stored, each func(userdata.File) error) error {
	if k.Recording == nil || k.Recording.Transcript == "" {
		return nil
	}
	lines, err := transcripts.Lines(ctx, k.ID)
	if err != nil {
		return err
	}
	return each(userdata.File{ID: k.ID, Name: "transcript.vtt", Open: func(context.Context) (io.ReadCloser, error) {
		return io.NopCloser(bytes.NewReader(transcripts.WebVTT(k.Recording, lines))), nil
	}})
}
