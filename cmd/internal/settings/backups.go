package settings

import (
	"errors"
	"regexp"
	"strings"
	"time"
	_ "time/tzdata" // for machines without it

	"hubbub/internal/storage/blob"
)

// Backups are the settings of scheduled backups.
type Backups struct {
	Folder   string `name:"backups" placeholder:"FOLDER|URL" unset:"none" help:"Where to store scheduled, verified backups of the database, uploaded files and keys: a folder, or s3://KEY:SECRET@HOST/BUCKET as for --files."`
	Interval Period `name:"backup-interval" placeholder:"DURATION" default:"1d" help:"Time between scheduled backups, such as 6h or 7d."`
	Time     string `name:"backup-time" placeholder:"HH:MM" unset:"an interval after the last one" help:"Time of day for scheduled backups, in the machine's time zone or the one that follows: 03:30 Europe/Berlin."`
	Keep     int    `name:"backup-keep" placeholder:"NUMBER" default:"7" help:"Number of scheduled backups to retain."`
}

// CheckBackups validates a value of --backups. Its errors omit anything that may be a secret.
func CheckBackups(location string) error {
	first, _, _ := strings.Cut(location, "/")
	switch {
	case first == "s3:" || first == "s3+http:":
		_, err := blob.ParseBucket(location)
		return err
	case strings.ContainsAny(first, ":@") || strings.Contains(location, "://"):
		return errors.New("expected a folder or s3://KEY:SECRET@HOST/BUCKET. Mount other remote storage as a folder")
	case severalPaths.MatchString(location):
		return errors.New("expected one location but got several")
	case strings.HasPrefix(location, "~") || strings.HasPrefix(location, "$"):
		return errors.New(first + " is not expanded here: use the full path")
	}
	switch strings.ToLower(location) {
	case "true", "yes", "on", "false", "no", "off", "none", "daily", "weekly", "hourly", "-":
		return errors.New("expected a folder or an S3 URL, not " + location + ". For no backups, leave it unset")
	}
	return nil
}

// CheckBackupArgument is [CheckBackups] for a command, which also takes a file of any name, such as one with a time.
func CheckBackupArgument(location string) error {
	if !strings.ContainsAny(location, ":@~$") && !severalPaths.MatchString(location) {
		return nil
	}
	return CheckBackups(clockTime.ReplaceAllString(location, "$1"))
}

var clockTime = regexp.MustCompile(`^([^/:@]*\d\d)(?::\d\d)+(?:[+-]\d\d:\d\d)?`)

func (s *Server) checkBackups() error {
	if s.Backups.Folder == "" {
		return nil
	}
	if err := CheckBackups(s.Backups.Folder); err != nil {
		return err
	}
	if s.Database == "" && (s.Data == InMemory || s.ClusterListen != "") {
		return errors.New("this server has no database to back up")
	}
	return nil
}

func (b Backups) checkInterval() error {
	if time.Duration(b.Interval) < time.Minute {
		return errors.New("must be at least 1m")
	}
	return nil
}

// TimeOfDay returns --backup-time as the time after midnight. zone is nil if it is not set.
func (b Backups) TimeOfDay() (at time.Duration, zone *time.Location, err error) {
	if b.Time == "" {
		return 0, nil, nil
	}
	text, name, _ := strings.Cut(strings.TrimSpace(b.Time), " ")
	clock, err := time.Parse("15:04", text)
	if err != nil {
		return 0, nil, errors.New("expected a time from 00:00 to 23:59, and optionally a zone: 03:30 Europe/Berlin")
	}
	if zone = time.Local; name != "" {
		if zone, err = time.LoadLocation(strings.TrimSpace(name)); err != nil {
			return 0, nil, errors.New("unknown time zone: expected a name such as Europe/Berlin or UTC")
		}
	}
	return time.Duration(clock.Hour())*time.Hour + time.Duration(clock.Minute())*time.Minute, zone, nil
}

func (b Backups) checkTime() error {
	const day = 24 * time.Hour
	_, zone, err := b.TimeOfDay()
	switch interval := time.Duration(b.Interval); {
	case zone == nil:
		return err
	case b.Folder == "":
		return errors.New("needs --backups")
	case interval > 0 && interval%day != 0 && day%interval != 0:
		return errors.New("needs a --backup-interval that is a number of days or divides a day, such as 7d or 6h")
	}
	return nil
}
