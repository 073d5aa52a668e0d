-- +goose Up

-- Events are delivered in the order of their numbers, which is the commit order of their queue.
CREATE INDEX webhook_events_order ON webhook_events (receiver, subject, number) WHERE taken_at IS NULL;

-- The message that an event contains, so that deleting the message can erase the event.
ALTER TABLE webhook_events ADD COLUMN conversation INTEGER; -- NULL: no message of a persistent room
ALTER TABLE webhook_events ADD COLUMN seq INTEGER;
ALTER TABLE webhook_events ADD COLUMN author TEXT; -- user ID; NULL: no message
CREATE INDEX webhook_events_message ON webhook_events (conversation, seq) WHERE conversation IS NOT NULL;
CREATE INDEX webhook_events_author ON webhook_events (author) WHERE author IS NOT NULL;

-- The last state of each call that was queued for the receivers.
CREATE TABLE webhook_calls (
  id    TEXT NOT NULL PRIMARY KEY,
  stage INTEGER NOT NULL, -- 0: nothing is queued yet, 1: ringing, 2: accepted, 3: finished
  owner TEXT NOT NULL,    -- the process that queued it
  at    INTEGER NOT NULL,
  body  TEXT NOT NULL     -- JSON; '' once the call has finished
) WITHOUT ROWID;

-- The state of a receiver's URL, shared by all nodes.
CREATE TABLE webhook_receivers (
  receiver     TEXT NOT NULL,
  url_hash     TEXT NOT NULL,
  confirmed    INTEGER NOT NULL, -- 1: it has accepted an event
  paused_until INTEGER NOT NULL, -- from its Retry-After
  PRIMARY KEY (receiver, url_hash)
) WITHOUT ROWID;
