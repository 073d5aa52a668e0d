-- +goose Up

-- The ways into persistent rooms, without their secrets. Times are Unix milliseconds, or 0.
CREATE TABLE grants (
  room        TEXT NOT NULL, -- its name, since an invitation outlasts a deleted room; '' for a sign-up link
  id          TEXT NOT NULL, -- '*': all invitations up to revoked_at
  kind        TEXT NOT NULL, -- invitation, sign_up_link, listen_link, stream_key or pin
  issuer      TEXT NOT NULL DEFAULT '{}', -- JSON of a policy.Issuer, which replaces that of the credential
  issuer_user TEXT NOT NULL DEFAULT '',
  network     TEXT NOT NULL DEFAULT '', -- whose quota it counts against
  created_at  BIGINT NOT NULL,
  expires_at  BIGINT NOT NULL DEFAULT 0,
  uses        BIGINT NOT NULL DEFAULT 0,
  used_at     BIGINT NOT NULL DEFAULT 0,
  revoked_at  BIGINT NOT NULL DEFAULT 0,
  kept_at     BIGINT NOT NULL DEFAULT 0, -- a revocation of all invitations before this time does not cover it
  issued      BIGINT NOT NULL DEFAULT 0, -- an invitation's claim
  passed_from TEXT NOT NULL DEFAULT '', -- the invitation from which guests have passed it on
  changed     BIGINT NOT NULL DEFAULT 0, -- grant_changes.last at the last decision; 0: nodes need not know the row
  PRIMARY KEY (room, id)
);
CREATE INDEX grants_changed ON grants (changed);
CREATE INDEX grants_issuer ON grants (issuer_user);
CREATE INDEX grants_network ON grants (network);

-- Who has used a grant.
CREATE TABLE grant_users (
  room   TEXT NOT NULL,
  id     TEXT NOT NULL,
  person BIGINT NOT NULL REFERENCES people ON DELETE CASCADE,
  at     BIGINT NOT NULL,
  PRIMARY KEY (room, id, person),
  FOREIGN KEY (room, id) REFERENCES grants (room, id) ON DELETE CASCADE
);
CREATE INDEX grant_users_person ON grant_users (person);
CREATE INDEX grant_users_at ON grant_users (room, at);

CREATE TABLE grant_changes (last BIGINT NOT NULL);
INSERT INTO grant_changes (last) VALUES (0);

-- These rooms may have invitations that are not stored, until revoked_at is set.
INSERT INTO grants (room, id, kind, created_at) SELECT name, '*', 'invitation', 0 FROM rooms WHERE removed_at = 0;

ALTER TABLE rooms ADD COLUMN exclude_moderators BOOLEAN NOT NULL DEFAULT FALSE;
