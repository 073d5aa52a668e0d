-- +goose Up

-- Whether a listen link is paused: it stays valid, but carries nothing.
ALTER TABLE broadcast_keys ADD COLUMN paused BOOLEAN NOT NULL DEFAULT FALSE;
