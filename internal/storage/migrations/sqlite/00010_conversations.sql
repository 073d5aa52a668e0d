-- +goose Up

CREATE TABLE conversations (
  id         INTEGER PRIMARY KEY AUTOINCREMENT,
  kind       TEXT NOT NULL,    -- room, direct or group; removed: its messages are being deleted
  unique_key TEXT UNIQUE,      -- from a room's name, or the keys of two users; NULL for groups
  name       TEXT NOT NULL,    -- of a room or a group
  maker      INTEGER NOT NULL, -- the creator
  last_seq   INTEGER NOT NULL DEFAULT 0,
  last_at    INTEGER NOT NULL,
  changes    INTEGER NOT NULL DEFAULT 0,
  keep       INTEGER NOT NULL  -- retention in days; -1: unlimited
);
CREATE INDEX conversations_keep ON conversations (keep, id) WHERE keep >= 0;

-- The members of direct conversations and groups, and the users who have opened a room's conversation.
CREATE TABLE members (
  person       INTEGER NOT NULL,
  conversation INTEGER NOT NULL,
  read_seq     INTEGER NOT NULL,             -- the read marker
  hidden_seq   INTEGER NOT NULL DEFAULT -1,  -- the conversation is hidden until there is a later message
  notify       TEXT NOT NULL DEFAULT 'all',
  PRIMARY KEY (person, conversation)
) WITHOUT ROWID;
CREATE INDEX members_conversation ON members (conversation, person);

CREATE TABLE posts (
  conversation INTEGER NOT NULL,
  seq          INTEGER NOT NULL, -- sequence number within the conversation
  change       INTEGER NOT NULL, -- conversations.changes at the message's last change
  id           INTEGER NOT NULL, -- unique across conversations; the message's rowid in search
  sender       INTEGER NOT NULL, -- 0: a deleted account
  at           INTEGER NOT NULL,
  body         TEXT NOT NULL,
  details      TEXT NOT NULL,    -- JSON of the rarely used fields, or empty
  reactions    TEXT NOT NULL,    -- JSON summary, or empty
  PRIMARY KEY (conversation, seq)
) WITHOUT ROWID;
CREATE INDEX posts_change ON posts (conversation, change);

-- The last message ID.
CREATE TABLE post_ids (last INTEGER NOT NULL);
INSERT INTO post_ids VALUES (0);

-- The full-text index. A message's conversation, sender and mentioned users are indexed as words too.
CREATE VIRTUAL TABLE search USING fts5 (
  words, conversation UNINDEXED, seq UNINDEXED,
  content='', contentless_delete=1, contentless_unindexed=1, detail=none, prefix=3, tokenize="ascii tokenchars '_'"
);

-- Mentions of users in messages. Person 0 means everyone.
CREATE TABLE mentions (
  conversation INTEGER NOT NULL,
  person       INTEGER NOT NULL,
  seq          INTEGER NOT NULL,
  PRIMARY KEY (conversation, person, seq)
) WITHOUT ROWID;

CREATE TABLE reactions (
  conversation INTEGER NOT NULL,
  seq          INTEGER NOT NULL,
  emoji        TEXT NOT NULL,
  person       INTEGER NOT NULL,
  change       INTEGER NOT NULL, -- conversations.changes when it was added
  PRIMARY KEY (conversation, seq, emoji, person)
) WITHOUT ROWID;
CREATE INDEX reactions_person ON reactions (person);

-- Idempotency keys of the messages that were sent with a nonce in the last days.
CREATE TABLE sent (
  key          INTEGER PRIMARY KEY, -- a hash of conversation, sender and nonce
  conversation INTEGER NOT NULL,
  seq          INTEGER NOT NULL,
  day          INTEGER NOT NULL     -- days since 1970
);

-- Users whose messages are being deleted.
CREATE TABLE forgotten (
  person INTEGER PRIMARY KEY,
  id     TEXT NOT NULL -- the user ID
);
