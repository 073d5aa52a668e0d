-- +goose Up

-- The member who may remove others from a group. 0: its maker.
ALTER TABLE conversations ADD COLUMN owner INTEGER NOT NULL DEFAULT 0;

-- Users who were removed from a group, and whom only its owner may add again.
CREATE TABLE removed_members (
  conversation INTEGER NOT NULL REFERENCES conversations (id) ON DELETE CASCADE,
  person       INTEGER NOT NULL REFERENCES people (key) ON DELETE CASCADE,
  at           INTEGER NOT NULL,
  PRIMARY KEY (conversation, person)
) WITHOUT ROWID;
CREATE INDEX removed_members_person ON removed_members (person);
