-- +goose Up
ALTER TABLE rooms ADD COLUMN category TEXT NOT NULL DEFAULT '';
ALTER TABLE rooms ADD COLUMN list_position INTEGER NOT NULL DEFAULT 0; -- 0: after the arranged rooms
ALTER TABLE rooms ADD COLUMN text_only INTEGER NOT NULL DEFAULT 0;
ALTER TABLE rooms ADD COLUMN announcement INTEGER NOT NULL DEFAULT 0; -- only hosts post

-- An index of the messages whose details mark them as pinned.
CREATE TABLE pins (
  conversation INTEGER NOT NULL REFERENCES conversations (id) ON DELETE CASCADE,
  seq          INTEGER NOT NULL,
  PRIMARY KEY (conversation, seq)
) WITHOUT ROWID;
