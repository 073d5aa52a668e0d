-- +goose Up

-- Administrative and security events. It holds user IDs but no names, which are deleted with their users.
CREATE TABLE audit_log (
  id      INTEGER PRIMARY KEY AUTOINCREMENT,
  at      INTEGER NOT NULL,
  class   TEXT NOT NULL, -- each has its own row limit: admin, user or failure
  action  TEXT NOT NULL,
  actor   TEXT NOT NULL, -- this and the following are empty where they do not apply
  address TEXT NOT NULL,
  target  TEXT NOT NULL,
  room    TEXT NOT NULL,
  details TEXT NOT NULL  -- a JSON object
);
CREATE INDEX audit_log_class ON audit_log (class, id);
CREATE INDEX audit_log_at ON audit_log (at);
