-- +goose Up

-- Users that stored data refers to: accounts, access token users and guests.
CREATE TABLE people (
  key     INTEGER PRIMARY KEY AUTOINCREMENT, -- never reused
  id      TEXT NOT NULL UNIQUE, -- the protocol's user ID
  name    TEXT NOT NULL,        -- the latest display name
  guest   INTEGER NOT NULL,     -- 1: the ID is unauthenticated and ends with the session
  seen_at INTEGER NOT NULL
);

-- Server-wide settings, which owners change.
CREATE TABLE settings (
  name  TEXT NOT NULL PRIMARY KEY,
  value TEXT NOT NULL
) WITHOUT ROWID;
