-- +goose Up

-- The soundboard of a persistent room. Each clip is a file in the room's conversation, and is deleted with it.
CREATE TABLE room_sounds (
  file     TEXT NOT NULL PRIMARY KEY REFERENCES files (id) ON DELETE CASCADE,
  room     BIGINT NOT NULL REFERENCES rooms (key) ON DELETE CASCADE,
  name     TEXT NOT NULL,
  emoji    TEXT NOT NULL,
  added_at BIGINT NOT NULL
);
CREATE INDEX room_sounds_room ON room_sounds (room, added_at);

-- Who may play and add clips: all, members, hosts or off.
ALTER TABLE rooms ADD COLUMN sounds TEXT NOT NULL DEFAULT 'all';
