-- +goose Up

-- 1: never counted as unread, because it is deleted or is a call that was not missed.
ALTER TABLE posts ADD COLUMN quiet INTEGER NOT NULL DEFAULT 0;
UPDATE posts SET quiet = 1 WHERE details LIKE '{"deleted":true%' OR details LIKE '%"call":{%' AND details NOT LIKE '%"state":"missed"%' AND details NOT LIKE '%"state":"cancelled"%';
CREATE INDEX posts_quiet ON posts (conversation, seq) WHERE quiet = 1;

-- Messages that a user had read before an edit mentioned them. They count as unread until the user's read marker
-- advances.
CREATE TABLE recalls (
  conversation INTEGER NOT NULL,
  person       INTEGER NOT NULL,
  seq          INTEGER NOT NULL,
  read_seq     INTEGER NOT NULL, -- the user's read marker at the time
  PRIMARY KEY (conversation, person, seq)
) WITHOUT ROWID;

-- Finds the displayed notifications of a conversation.
CREATE INDEX pushes_shown ON pushes (conversation, seq) WHERE call = '' AND due_at IS NULL;
