-- +goose Up

-- A bot is an account with a maker.
ALTER TABLE accounts ADD COLUMN maker TEXT NOT NULL DEFAULT ''; -- the user ID of a bot's creator
CREATE INDEX accounts_bots ON accounts (maker) WHERE maker <> '';

-- The slash commands of bots.
CREATE TABLE bot_commands (
  name   TEXT NOT NULL PRIMARY KEY, -- without the /, in lower case
  person INTEGER NOT NULL REFERENCES accounts (person) ON DELETE CASCADE,
  about  TEXT NOT NULL -- empty: only for buttons
) WITHOUT ROWID;
CREATE INDEX bot_commands_person ON bot_commands (person);
