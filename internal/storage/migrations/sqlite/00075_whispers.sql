-- +goose Up

-- Pending whispers, and acknowledged ones for a few minutes.
CREATE TABLE whispers (
  number  INTEGER PRIMARY KEY, -- orders the whispers of one sender
  target  TEXT NOT NULL,    -- user ID
  id      TEXT NOT NULL,
  sender  TEXT NOT NULL,    -- user ID
  payer   TEXT NOT NULL,    -- the quota key: the source network, or else the sender
  sent_at INTEGER NOT NULL,
  ends_at INTEGER NOT NULL, -- expiry
  size    INTEGER NOT NULL, -- bytes charged to payer and sender; 0: the text is stored as a message
  settled INTEGER NOT NULL DEFAULT 0, -- 1: a device has acknowledged it
  body    TEXT NOT NULL,    -- JSON
  UNIQUE (target, id)
);
CREATE INDEX whispers_waiting ON whispers (target, payer, number) WHERE settled = 0;
CREATE INDEX whispers_payer ON whispers (payer, number, size) WHERE settled = 0 AND size > 0;
CREATE INDEX whispers_sender ON whispers (sender, number, size) WHERE settled = 0 AND size > 0;
CREATE INDEX whispers_end ON whispers (ends_at);
