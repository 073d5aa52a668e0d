package settings

import (
	"errors"
	"time"
)

// Backups are the settings of scheduled backups.
type Backups struct {
	Folder   string `name:"backups" placeholder:"FOLDER" unset:"none" help:"Folder for scheduled, verified backups of the SQLite database and the uploaded files."`
	Interval Period `name:"backup-interval" placeholder:"DURATION" default:"1d" help:"Time between scheduled backups, such as 6h or 7d."`
	Keep     int    `name:"backup-keep" placeholder:"NUMBER" default:"7" help:"Number of scheduled backups to retain."`
}

func (s *Server) checkBackups() error {
	switch {
	case s.Backups.Folder == "":
		return nil
	case s.Database != "":
		return errors.New("only for SQLite: back up PostgreSQL with pg_dump or your provider's backups")
	case s.Data == InMemory || s.ClusterListen != "":
		return errors.New("this server has no database file to back up")
	case s.Backups.Folder[0] == '~' || s.Backups.Folder[0] == '$':
		return errors.New(s.Backups.Folder + " is not expanded here: use the full path")
	}
	return nil
}

func (b Backups) checkInterval() error {
	if time.Duration(b.Interval) < time.Minute {
		return errors.New("must be at least 1m")
	}
	return nil
}
