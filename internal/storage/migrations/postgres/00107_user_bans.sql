-- +goose Up

-- Server-wide bans of users without an account.
CREATE TABLE user_bans (
  id         TEXT NOT NULL PRIMARY KEY, -- the user ID, which need not be in people
  reason     TEXT NOT NULL,
  created_at BIGINT NOT NULL,
  expires_at BIGINT NOT NULL -- 0: never
);
