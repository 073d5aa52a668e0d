-- +goose Up

-- Server-wide bans of users without an account.
CREATE TABLE user_bans (
  id         TEXT NOT NULL PRIMARY KEY, -- the user ID, which need not be in people
  reason     TEXT NOT NULL,
  created_at INTEGER NOT NULL,
  expires_at INTEGER NOT NULL -- 0: never
) WITHOUT ROWID;
