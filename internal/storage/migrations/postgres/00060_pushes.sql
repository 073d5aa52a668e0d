-- +goose Up

-- Web Push subscriptions (RFC 8030).
CREATE TABLE push_devices (
  device     TEXT NOT NULL PRIMARY KEY REFERENCES devices (id) ON DELETE CASCADE,
  person     BIGINT NOT NULL,
  endpoint   TEXT NOT NULL UNIQUE, -- capability URL at the push service
  key        BYTEA NOT NULL,       -- the browser's public key (RFC 8291, p256dh)
  secret     BYTEA NOT NULL,       -- its authentication secret (auth)
  network    TEXT NOT NULL,        -- the subscriber's network, whose quota the pushes count against
  created_at BIGINT NOT NULL
);
CREATE INDEX push_devices_person ON push_devices (person);

-- Pending push notifications, and delivered ones that a device may still display.
CREATE TABLE pushes (
  device       TEXT NOT NULL REFERENCES push_devices (device) ON DELETE CASCADE,
  conversation BIGINT NOT NULL,  -- 0 for a call
  call         TEXT NOT NULL,    -- the call ID, or ''
  seq          INTEGER NOT NULL, -- the newest message
  over         TEXT NOT NULL,    -- why the notification is withdrawn; '': it is to be displayed
  due_at       BIGINT,           -- time of the next attempt; 0: immediately; NULL: delivered
  attempts     INTEGER NOT NULL, -- delivery attempts
  shown        INTEGER NOT NULL, -- 1: an earlier version may have been delivered
  until        BIGINT NOT NULL,  -- expiry
  PRIMARY KEY (device, conversation, call)
);
CREATE INDEX pushes_due ON pushes (due_at) WHERE due_at IS NOT NULL;
CREATE INDEX pushes_call ON pushes (call) WHERE call <> '';

-- Each user's do-not-disturb schedule.
CREATE TABLE quiet_hours (
  person BIGINT NOT NULL PRIMARY KEY REFERENCES accounts (person) ON DELETE CASCADE,
  begins INTEGER NOT NULL, -- minutes after midnight
  ends   INTEGER NOT NULL, -- minutes after midnight
  zone   TEXT NOT NULL     -- IANA time zone
);

-- By default, rooms notify only of mentions.
UPDATE members SET notify = 'mentions' WHERE notify = 'all' AND conversation IN (SELECT id FROM conversations WHERE kind = 'room');
