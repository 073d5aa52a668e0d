-- +goose Up

-- When, by whom and why an account was disabled.
ALTER TABLE accounts ADD COLUMN banned_at INTEGER NOT NULL DEFAULT 0; -- Unix milliseconds; 0: unknown, or not disabled
ALTER TABLE accounts ADD COLUMN banned_by INTEGER NOT NULL DEFAULT 0; -- a key in people; 0: unknown
ALTER TABLE accounts ADD COLUMN ban_reason TEXT NOT NULL DEFAULT '';

ALTER TABLE user_bans ADD COLUMN banned_by INTEGER NOT NULL DEFAULT 0; -- a key in people; 0: unknown
ALTER TABLE user_bans ADD COLUMN name TEXT NOT NULL DEFAULT ''; -- the user's, which people may not have
