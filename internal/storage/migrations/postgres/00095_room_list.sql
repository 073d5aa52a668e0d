-- +goose Up
ALTER TABLE rooms ADD COLUMN category TEXT NOT NULL DEFAULT '';
ALTER TABLE rooms ADD COLUMN list_position BIGINT NOT NULL DEFAULT 0; -- 0: after the arranged rooms
ALTER TABLE rooms ADD COLUMN text_only BOOLEAN NOT NULL DEFAULT FALSE;
ALTER TABLE rooms ADD COLUMN announcement BOOLEAN NOT NULL DEFAULT FALSE; -- only hosts post

-- An index of the messages whose details mark them as pinned.
CREATE TABLE pins (
  conversation BIGINT NOT NULL REFERENCES conversations (id) ON DELETE CASCADE,
  seq          BIGINT NOT NULL,
  PRIMARY KEY (conversation, seq)
);
