-- +goose Up

-- The SHA-256 of a file's content and of its thumbnail, in hex. Empty for files that an earlier release has stored.
ALTER TABLE files ADD COLUMN content_sha256 TEXT NOT NULL DEFAULT '';
ALTER TABLE files ADD COLUMN preview_sha256 TEXT NOT NULL DEFAULT '';
