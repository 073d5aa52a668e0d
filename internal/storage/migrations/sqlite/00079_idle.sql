-- +goose Up

-- After this many minutes of inactivity, a client leaves the room's voice or moves to idle_room. 0: never.
ALTER TABLE rooms ADD COLUMN idle_after INTEGER NOT NULL DEFAULT 0;
ALTER TABLE rooms ADD COLUMN idle_room TEXT NOT NULL DEFAULT '';
