-- +goose Up
-- Small records that every node caches: blocks, statuses, timeouts, server mutes, groups and remote-control tokens.
CREATE TABLE records (
  kind       TEXT NOT NULL,
  owner      TEXT NOT NULL,
  subject    TEXT NOT NULL,
  value      TEXT NOT NULL, -- '': deleted. The row stays for a day, so that all nodes notice
  network    TEXT NOT NULL, -- whose quota the record counts against; '' for none
  expires_at BIGINT NOT NULL, -- 0: never
  changed    BIGINT NOT NULL, -- record_changes.last at the row's last change
  PRIMARY KEY (kind, owner, subject)
);
CREATE INDEX records_changed ON records (changed);

-- A single counter. Writers increment it first, so that changes commit in the order of their numbers.
CREATE TABLE record_changes (last BIGINT NOT NULL);
INSERT INTO record_changes (last) VALUES (0);
