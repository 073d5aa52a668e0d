-- +goose Up

-- Webhook events. Delivered ones are retained for a while, for deduplication.
CREATE TABLE webhook_events (
  number   INTEGER PRIMARY KEY,
  receiver TEXT NOT NULL,    -- its configured name
  subject  TEXT NOT NULL,    -- a room or a call
  id       TEXT NOT NULL,    -- the event ID that the receiver sees
  at       INTEGER NOT NULL, -- when it happened
  taken_at INTEGER,          -- time of delivery; NULL: pending
  body     TEXT NOT NULL,    -- JSON; '' once delivered
  UNIQUE (receiver, id)
);
CREATE INDEX webhook_events_waiting ON webhook_events (receiver, subject, at, number) WHERE taken_at IS NULL;
CREATE INDEX webhook_events_newest ON webhook_events (receiver, number) WHERE taken_at IS NULL;
CREATE INDEX webhook_events_age ON webhook_events (at);

-- The events about one subject for one receiver are sent in order, by one node at a time.
CREATE TABLE webhook_queues (
  receiver TEXT NOT NULL,
  subject  TEXT NOT NULL,
  due_at   INTEGER,          -- when a node may claim it; NULL: the queue is empty
  holder   TEXT NOT NULL,    -- random token of the current claim; '': unclaimed
  attempts INTEGER NOT NULL, -- failed attempts since the last success
  error    TEXT NOT NULL,    -- of the last attempt
  PRIMARY KEY (receiver, subject)
) WITHOUT ROWID;
CREATE INDEX webhook_queues_due ON webhook_queues (receiver, due_at) WHERE due_at IS NOT NULL;

-- The participants of each room, as reported to the receivers.
CREATE TABLE webhook_people (
  participant TEXT NOT NULL PRIMARY KEY,
  room        TEXT NOT NULL,
  owner       TEXT NOT NULL, -- the process that reported it
  body        TEXT NOT NULL  -- JSON
) WITHOUT ROWID;
CREATE INDEX webhook_people_room ON webhook_people (room, owner);

-- Receivers that responded with 410 Gone.
CREATE TABLE webhook_gone (
  receiver TEXT NOT NULL PRIMARY KEY,
  url      TEXT NOT NULL -- changing the URL enables the receiver again
) WITHOUT ROWID;
