-- +goose Up

-- A room's display name; '' if it equals the name.
ALTER TABLE rooms ADD COLUMN title TEXT NOT NULL DEFAULT '';
