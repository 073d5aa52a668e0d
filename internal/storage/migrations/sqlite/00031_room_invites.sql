-- +goose Up

-- Whether every participant may invite others, and when that last changed (0: never).
ALTER TABLE rooms ADD COLUMN inviting INTEGER NOT NULL DEFAULT 0;
ALTER TABLE rooms ADD COLUMN inviting_at INTEGER NOT NULL DEFAULT 0;
