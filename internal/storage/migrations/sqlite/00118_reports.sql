-- +goose Up

-- Reports of messages and users. Columns are empty or 0 where they do not apply.
CREATE TABLE reports (
  id            INTEGER PRIMARY KEY AUTOINCREMENT,
  at            INTEGER NOT NULL,
  unique_key    TEXT UNIQUE,   -- a hash of the reporter and the subject; NULL once it may be reported again
  reporter      TEXT NOT NULL, -- a user ID
  reporter_name TEXT NOT NULL,
  network       TEXT NOT NULL, -- whose quota an open report counts against
  reason        TEXT NOT NULL,
  target        TEXT NOT NULL, -- a user ID
  target_name   TEXT NOT NULL,
  room          TEXT NOT NULL,
  queue         INTEGER NOT NULL, -- the conversation of a persistent room, whose hosts see the report
  message       TEXT NOT NULL, -- a copy, as JSON
  outcome       TEXT NOT NULL, -- empty while the report is open
  resolver      TEXT NOT NULL, -- a user ID
  resolver_name TEXT NOT NULL,
  resolved_at   INTEGER NOT NULL
);
CREATE INDEX reports_queue ON reports (queue, id);
CREATE INDEX reports_open ON reports (id) WHERE outcome = '';
