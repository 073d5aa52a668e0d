-- +goose Up

-- The stream keys and the public listen link of persistent rooms.
CREATE TABLE broadcast_keys (
  room       INTEGER NOT NULL REFERENCES rooms (key) ON DELETE CASCADE,
  id         TEXT NOT NULL, -- 'link' for the listen link
  name       TEXT NOT NULL,
  secret     TEXT NOT NULL, -- the SHA-256 hash of a stream key, or the link's token
  created_at INTEGER NOT NULL,
  PRIMARY KEY (room, id)
) WITHOUT ROWID;
