package redisstore

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"hubbub/service/chat/whisper"
)

const (
	// scanCount is the COUNT hint for SCAN.
	scanCount = 1000
	// pingTimeout is how long startup waits for an unresponsive Redis.
	pingTimeout = 500 * time.Millisecond
)

// Before [Inbox] was partitioned, each user had a stream of whispers and a hash of the pending ones. Both expire a
// week after the last whisper.
const (
	legacyInboxPattern  = "hubbub:{user:*}:inbox"
	legacyPendingSuffix = ":ids"
)

// Migrate moves pending whispers from the legacy keys into the inbox. During a rolling upgrade, each node does so at
// startup.
func (in *Inbox) Migrate(ctx context.Context) (moved int, err error) {
	pingCtx, cancel := context.WithTimeout(ctx, pingTimeout)
	defer cancel()
	if err := in.redis.Client().Ping(pingCtx).Err(); err != nil {
		return 0, fmt.Errorf("scan legacy inboxes: %w", err)
	}
	keys, err := in.legacyInboxes(ctx)
	if err != nil {
		return 0, fmt.Errorf("scan legacy inboxes: %w", err)
	}
	for _, key := range keys {
		more, err := in.migrateInbox(ctx, key)
		moved += more
		if err != nil {
			return moved, fmt.Errorf("migrate legacy inbox: %w", err)
		}
	}
	return moved, nil
}

// legacyInboxes returns the inbox keys written by older releases.
func (in *Inbox) legacyInboxes(ctx context.Context) (keys []string, err error) {
	var mu sync.Mutex
	scan := func(ctx context.Context, server *redis.Client) error {
		found := server.Scan(ctx, 0, legacyInboxPattern, scanCount).Iterator()
		for found.Next(ctx) {
			mu.Lock()
			keys = append(keys, found.Val())
			mu.Unlock()
		}
		return found.Err()
	}
	switch client := in.redis.Client().(type) {
	case *redis.ClusterClient:
		err = client.ForEachMaster(ctx, scan)
	case *redis.Client:
		err = scan(ctx, client)
	}
	return keys, err
}

// migrateInbox moves one user's whispers.
func (in *Inbox) migrateInbox(ctx context.Context, key string) (moved int, err error) {
	client := in.redis.Client()
	pending, err := client.HGetAll(ctx, key+legacyPendingSuffix).Result()
	if err != nil {
		return 0, err
	}
	entries, err := client.XRange(ctx, key, "-", "+").Result()
	if err != nil {
		return 0, err
	}
	for _, entry := range entries {
		id, _ := entry.Values["id"].(string)
		if pending[id] != entry.ID {
			continue // already settled
		}
		text, _ := entry.Values["whisper"].(string)
		w, err := whisper.Decode(text)
		if err != nil {
			return moved, err
		}
		if _, err := in.Store(ctx, w); errors.Is(err, whisper.ErrFull) {
			return moved, nil // the rest stays until the next start
		} else if err != nil {
			return moved, err
		}
		moved++
		if err := client.XDel(ctx, key, entry.ID).Err(); err != nil {
			return moved, err
		}
		if err := client.HDel(ctx, key+legacyPendingSuffix, id).Err(); err != nil {
			return moved, err
		}
	}
	return moved, nil
}
