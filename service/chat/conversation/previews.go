package conversation

import (
	"bytes"
	"context"
	"errors"
	"net/http"
	"net/netip"
	"strconv"
	"time"

	"hubbub/api/caller"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/internal/quota"
	"hubbub/internal/spoiler"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/chat/linkpreview"
)

const (
	// LinkPath is the URL prefix of link preview images, followed by conversation, seq and key.
	LinkPath = "/v1/links/"
	// maxConcurrentPreviews limits concurrent fetches. A network or user may hold as many permits as remain free.
	// Messages beyond that get no preview.
	maxConcurrentPreviews = 32
	// previewTimeout covers fetching a page and its image, and storing both.
	previewTimeout = 15 * time.Second
	// Per-network rate limit for fetching previews.
	previewBurst      = 20
	previewsPerMinute = 20
	// Per-network rate limit for serving preview images.
	imageBurst      = 1000
	imagesPerSecond = 100
)

// previewer adds link previews to messages in the background. A preview arrives as a message update.
type previewer struct {
	service    *core
	permits    *quota.Pool
	fetchLimit *quota.NetworkLimiter
	imageLimit *quota.NetworkLimiter
}

// previewJob is a message with a URL to preview.
type previewJob struct {
	conversation postdb.ID
	seq          int
	address      string
	sc           scope
}

func newPreviewer(s *core) *previewer {
	return &previewer{
		service: s, permits: quota.NewPool(maxConcurrentPreviews),
		fetchLimit: quota.NewNetworkLimiter(time.Minute/previewsPerMinute, previewBurst),
		imageLimit: quota.NewNetworkLimiter(time.Second/imagesPerSecond, imageBurst),
	}
}

// schedule fetches a preview of the first URL outside spoilers in a persisted message. It does not block.
func (p *previewer) schedule(post postdb.Post, sc scope, quotaKey quota.Key) {
	if p.service.FetchPreview == nil || post.Kind != postdb.KindText || post.Seq == 0 || post.NoLink {
		return
	}
	address := linkpreview.Find(spoiler.Hide(post.Text))
	if address == "" || post.Link != nil && post.Link.URL == address {
		return
	}
	if room, persistent := p.service.Rooms.ConversationOf(sc.room); sc.room != "" &&
		(!persistent || room.Retention == 0) {
		return
	}
	if p.fetchLimit.Admit(time.Now(), quotaKey.Network) > 0 || !p.permits.Acquire(quotaKey, 1) {
		return
	}
	p.service.Tasks.Go(func() {
		defer p.permits.Release(quotaKey, 1)
		p.fetch(previewJob{post.Conversation, post.Seq, address, sc})
	})
}

func (p *previewer) fetch(job previewJob) {
	ctx, cancel := context.WithTimeout(p.service.ctx, previewTimeout)
	defer cancel()
	page, err := p.service.FetchPreview(ctx, job.address)
	if err != nil {
		p.service.Log.Debug("failed to fetch link preview", "err", err)
		return
	}
	link := postdb.Link{URL: page.URL, Title: page.Title, Text: page.Text, Site: page.Site}
	if page.Picture != nil {
		link.Type, link.Image = page.Picture.Type, page.Picture.Content
	}
	post, added, err := p.service.store.AddLink(ctx, job.conversation, job.seq, link)
	if err != nil || !added {
		return // message deleted, or database unavailable
	}
	p.service.publish(online.NoSender, postEvent(sharedPost(post), job.conversation, job.sc))
}

// removePreview permanently removes the link preview from one of the caller's messages. Room hosts can do so for any
// message.
func (s *editor) removePreview(ctx context.Context, c caller.Caller, in seqParams) (caller.Continuation, error) {
	id, err := parseID(in.Conversation)
	if err != nil {
		return nil, err
	}
	return func() (any, error) {
		return s.updatePost(ctx, c, online.NoSender, id, func(sc scope) (postdb.Post, error) {
			moderator, err := s.moderates(ctx, c, sc, in)
			if err != nil {
				return postdb.Post{}, err
			}
			return s.store.RemoveLink(ctx, id, in.Seq, c.User.ID, moderator)
		})
	}, nil
}

// ServeLink serves a link preview's image without authentication, rate limited by network. The content at a path never
// changes.
func (s *core) ServeLink(w http.ResponseWriter, r *http.Request, network netip.Prefix) {
	w.Header().Set("Cache-Control", "no-store")
	if s.previews.imageLimit.Admit(time.Now(), network) > 0 {
		http.Error(w, "too many requests", http.StatusTooManyRequests)
		return
	}
	id, known := postdb.ParseID(r.PathValue("conversation"))
	seq, err := strconv.Atoi(r.PathValue("seq"))
	if !known || err != nil {
		http.NotFound(w, r)
		return
	}
	link, err := s.store.LinkImage(r.Context(), id, wire.Position(seq), r.PathValue("key"))
	switch {
	case errors.Is(err, postdb.ErrNotFound):
		http.NotFound(w, r)
		return
	case err != nil:
		http.Error(w, "database unavailable", http.StatusServiceUnavailable)
		return
	}
	h := w.Header()
	h.Set("Cache-Control", "private, max-age=31536000, immutable")
	h.Set("Content-Type", link.Type)
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Content-Security-Policy", "default-src 'none'; sandbox")
	http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(link.Image))
}
