package postdb

import (
	"context"
	"fmt"
	"hash/fnv"
	"slices"

	"hubbub/internal/storage"
)

// Accounts follow every room that they may read, from the moment they may. Access is not stored here, so the read
// position is fixed by the next message instead:
//
//   - In a room that is open to all, an account gets its row in members when it is first needed; see firstPosition.
//   - Before a message is stored in a room by invitation, each account that may read it gets a row.
//   - The row of an account that has lost access is suspended. It resumes at the newest message.

// Audience describes the accounts that may read a room.
type Audience struct {
	// Private means that only Invited and the server's moderators may.
	Private bool
	// Invited and Banned are sorted user IDs.
	Invited, Banned []string
}

// Admits reports whether an account may read the room.
func (a Audience) Admits(user string, moderator bool) bool {
	_, invited := slices.BinarySearch(a.Invited, user)
	_, banned := slices.BinarySearch(a.Banned, user)
	return !banned && (!a.Private || invited || moderator)
}

// suspended is the hidden_seq of an account that may not read the room. Its row keeps the notification level.
const suspended = "2147483647"

// firstPosition is the read position of account a in room c while it has no row: after the messages from before the
// account existed, and from before the room was open to it. The first two cases spare the backward scan.
const firstPosition = `CASE WHEN c.last_at < a.created_at THEN c.last_seq
	WHEN (SELECT p.at FROM posts p WHERE p.conversation = c.id AND p.seq > c.follow_from ORDER BY p.seq LIMIT 1) >= a.created_at
		THEN c.follow_from
	ELSE COALESCE((SELECT p.seq FROM posts p WHERE p.conversation = c.id AND p.seq > c.follow_from AND p.at < a.created_at
		ORDER BY p.seq DESC LIMIT 1), c.follow_from) END`

// isFollower is the SQL condition for the accounts a that follow rooms without opening them: all but bots.
const isFollower = `a.maker = ''`

// FollowRooms makes an account follow the 500 most recently active of the given rooms. The caller must check read
// access. It writes only if one of them is new to the account.
func (s *Store) FollowRooms(ctx context.Context, who string, rooms []ID) error {
	if len(rooms) == 0 {
		return nil
	}
	var missing [][]int64 // person and conversation
	var ids []ID
	err := s.cfg.DB.Read(ctx, func(q storage.Querier) error {
		missing, ids = nil, nil
		list, args := storage.List(rooms)
		return storage.Each(ctx, q, fmt.Sprintf(`SELECT a.person, c.id
			FROM (SELECT id FROM conversations WHERE id IN %s ORDER BY last_at DESC, id DESC LIMIT %d) AS c
			CROSS JOIN accounts a WHERE a.person = (SELECT key FROM people WHERE id = $%d) AND NOT EXISTS
			(SELECT 1 FROM members m WHERE m.person = a.person AND m.conversation = c.id AND m.hidden_seq < `+suspended+`)`,
			list, maxListed, len(args)+1), append(args, who), func(scan func(...any) error) error {
			var key, id int64
			err := scan(&key, &id)
			missing, ids = append(missing, []int64{key, id}), append(ids, ID(id))
			return err
		})
	})
	if err == nil && len(missing) > 0 {
		err = s.cfg.DB.Write(ctx, func(q storage.Querier) error {
			if _, err := s.lock(ctx, q, ids...); err != nil {
				return err
			}
			if err := updateAll(ctx, q, missing, `UPDATE members SET hidden_seq = -1,
				read_seq = (SELECT c.last_seq FROM conversations c WHERE c.id = v.column2) FROM %s AS v
				WHERE members.person = v.column1 AND members.conversation = v.column2 AND members.hidden_seq = `+suspended,
			); err != nil {
				return err
			}
			return addFollowers(ctx, q, missing)
		})
	}
	if err != nil {
		return fmt.Errorf("follow rooms: %w", err)
	}
	return nil
}

// addFollowers gives accounts their first read position. A row starts with the user and the conversation.
func addFollowers(ctx context.Context, q storage.Querier, rows [][]int64) error {
	return updateAll(ctx, q, rows, `INSERT INTO members (person, conversation, read_seq, notify)
		SELECT a.person, c.id, `+firstPosition+`, 'mentions' FROM %s AS v CROSS JOIN accounts a CROSS JOIN conversations c
		WHERE a.person = v.column1 AND c.id = v.column2 AND c.kind = 'room' AND `+isFollower+`
		AND NOT EXISTS (SELECT 1 FROM members m WHERE m.person = v.column1 AND m.conversation = v.column2)
		ON CONFLICT DO NOTHING`)
}

// syncAudience brings the rows of a locked room in line with who may read it, unless that is the same as last time.
func (s *Store) syncAudience(ctx context.Context, q storage.Querier, id ID, room *lockedRow) error {
	if room.kind != Room || s.cfg.Audience == nil {
		return nil
	}
	audience := s.cfg.Audience(room.name)
	// The exceptions: who may read a private room, or may not read an open one.
	exceptions := audience.Banned
	if room.private = audience.Private; room.private {
		staff, err := moderators(ctx, q)
		if err != nil {
			return fmt.Errorf("read moderators: %w", err)
		}
		exceptions = slices.DeleteFunc(slices.Concat(audience.Invited, staff),
			func(user string) bool { return !audience.Admits(user, true) })
	}
	hash := hashOf(room.private, exceptions)
	if hash == room.audience {
		return nil
	}
	if err := applyAudience(ctx, q, id, room, exceptions); err != nil {
		return fmt.Errorf("update the followers of a room: %w", err)
	}
	room.audience = hash
	if _, err := q.ExecContext(
		ctx,
		`UPDATE conversations SET audience = $1 WHERE id = $2`,
		hash,
		int64(id),
	); err != nil {
		return fmt.Errorf("store the audience of a room: %w", err)
	}
	return nil
}

func moderators(ctx context.Context, q storage.Querier) (users []string, err error) {
	return storage.Column[string](ctx, q, `SELECT (SELECT id FROM people WHERE key = a.person) FROM accounts a
		WHERE a.role <> 'member' ORDER BY a.person`)
}

func hashOf(private bool, exceptions []string) int64 {
	if !private && len(exceptions) == 0 {
		return 0
	}
	sum := fnv.New64a()
	_, _ = fmt.Fprint(sum, private, exceptions) // IDs have no spaces, and a hash never fails
	return int64(sum.Sum64()>>1 | 1)
}

func applyAudience(ctx context.Context, q storage.Querier, id ID, room *lockedRow, exceptions []string) error {
	excepted := make(map[int64]bool, len(exceptions))
	var added [][]int64
	for part := range slices.Chunk(exceptions, maxListed) {
		list, args := storage.List(part)
		keys, err := storage.Column[int64](ctx, q, `SELECT key FROM people WHERE id IN `+list, args...)
		if err != nil {
			return err
		}
		for _, key := range keys {
			excepted[key], added = true, append(added, []int64{key, int64(id)})
		}
	}
	// A room that was open until this message has followers whose unread messages must stay so.
	if err := addFollowers(ctx, q, added); err != nil {
		return err
	}
	var lost, regained [][]int64
	err := storage.Each(ctx, q, `SELECT m.person, m.hidden_seq = `+suspended+` FROM members m
		JOIN accounts a ON a.person = m.person WHERE m.conversation = $1 AND `+isFollower, []any{int64(id)},
		func(scan func(...any) error) error {
			var key int64
			var isSuspended bool
			err := scan(&key, &isSuspended)
			switch row, reads := []int64{key, int64(id), int64(room.last)}, excepted[key] == room.private; {
			case reads && isSuspended:
				regained = append(regained, row)
			case !reads && !isSuspended:
				lost = append(lost, row)
			}
			return err
		})
	if err != nil {
		return err
	}
	const theirs = ` FROM %s AS v WHERE members.person = v.column1 AND members.conversation = v.column2`
	if err := updateAll(ctx, q, lost, `UPDATE members SET hidden_seq = `+suspended+theirs); err != nil {
		return err
	}
	return updateAll(ctx, q, regained, `UPDATE members SET hidden_seq = -1, read_seq = v.column3`+theirs)
}
