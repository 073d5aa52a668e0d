package locate

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cmd/internal/settings"
	"hubbub/internal/storage"
	"hubbub/test/helpers/database"
)

const (
	postgresURL = "postgres://hubbub:hunter2@db/hubbub"
	dropIn      = "/etc/systemd/system/hubbub.service.d/override.conf"
)

func newMachine(t *testing.T) Machine {
	t.Helper()
	root := t.TempDir()
	return Machine{Root: root, Own: root + "/home/hubbub"}
}

// put writes a file of the machine, with ROOT replaced by its root.
func put(t *testing.T, m Machine, path, content string) {
	t.Helper()
	require.NoError(t, os.MkdirAll(filepath.Dir(m.Root+path), 0o700))
	require.NoError(t, os.WriteFile(m.Root+path, []byte(strings.ReplaceAll(content, "ROOT", m.Root)), 0o600))
}

// install adds the unit that Hubbub ships, and its configuration file.
func install(t *testing.T, m Machine, config string) {
	t.Helper()
	shipped, err := os.ReadFile("../../../deploy/hubbub.service")
	require.NoError(t, err)
	put(t, m, "/usr/lib/systemd/system/hubbub.service", strings.ReplaceAll(string(shipped), "/etc/", "ROOT/etc/"))
	put(t, m, serviceConfig, config)
}

func mustDatabase(t *testing.T, s *Server) storage.Location {
	t.Helper()
	at, err := s.Database()
	require.NoError(t, err)
	return at
}

func TestServiceOnEmptyMachine(t *testing.T) {
	t.Parallel()
	for name, files := range map[string]map[string]string{
		"configuration file": {serviceConfig: "database: " + postgresURL},
		"secret file":        {serviceConfig: "database-url-file: ROOT/url", "/url": postgresURL + "\n"},
		"secrets.env": {
			serviceConfig: "database: postgres://overridden/x",
			serviceEnv:    "# HUBBUB_DATABASE=no\nHUBBUB_DATABASE=\"" + postgresURL + "\"\n",
		},
		"Environment":    {dropIn: "[Service]\nEnvironment=A=b \\\n \"HUBBUB_DATABASE=" + postgresURL + "\"\n"},
		"ExecStart":      {dropIn: "[Service]\nExecStart=\nExecStart=/bin/hubbub serve --database " + postgresURL},
		"LoadCredential": {dropIn: "[Service]\nLoadCredential=database:ROOT/url", "/url": postgresURL},
		"credential by path": {
			dropIn: "[Service]\nLoadCredential=db\nEnvironment=HUBBUB_DATABASE_URL_FILE=%d/db", "/etc/credstore/db": postgresURL,
		},
		"decrypted credential": {
			dropIn: "[Service]\nLoadCredentialEncrypted=database:/x", "/run/credentials/hubbub.service/database": postgresURL,
		},
	} {
		m := newMachine(t)
		install(t, m, "")
		for path, content := range files {
			put(t, m, path, content)
		}
		s := m.Find(settings.Values{})
		assert.Equal(t, postgresURL, mustDatabase(t, s).Postgres, name)
		assert.Equal(t, m.Root+"/var/lib/hubbub", s.Folder, name)

		other := m.Find(settings.Values{"data": m.Root + "/trial"})
		assert.Equal(t, m.Root+"/trial/hubbub.db", mustDatabase(t, other).File, "%s: another folder", name)
	}
}

func TestRefusesWhatItCannotRead(t *testing.T) {
	t.Parallel()
	for says, files := range map[string]map[string]string{
		"encrypted credential": {dropIn: "[Service]\nLoadCredentialEncrypted=database:/x"},
		"no such file":         {serviceConfig: "database-url-file: ROOT/gone"},
		"unknown key":          {serviceConfig: "databse: " + postgresURL},
	} {
		m := newMachine(t)
		install(t, m, "")
		for path, content := range files {
			put(t, m, path, content)
		}
		_, err := m.Find(settings.Values{}).Database()
		require.ErrorContains(t, err, says)
		assert.Equal(t, postgresURL, mustDatabase(t, m.Find(settings.Values{"database": postgresURL})).Postgres)
	}
}

func TestUnrelatedSettingDoesNotStopCommands(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	install(t, m, "redis-url-file: ROOT/gone\nmedia-port: many\ndata: ROOT/srv")
	s := m.Find(settings.Values{})
	assert.Equal(t, m.Root+"/srv/hubbub.db", mustDatabase(t, s).File)
	assert.Len(t, s.Invalid, 2)
}

func publish(t *testing.T, m Machine, folder string, args ...string) (stop func()) {
	t.Helper()
	cfg, problems := settings.FromArguments(args).Parse()
	require.Empty(t, problems)
	stop, err := m.Publish(Start{Folder: folder, Arguments: args, Settings: cfg})
	require.NoError(t, err)
	return stop
}

func TestRecordOfServerStartedByHand(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	folder := m.Root + "/srv"
	stop := publish(t, m, folder, "--database", postgresURL, "--files=s3://key:hunter2@s3/bucket", "--backups=/b",
		"--translate-url=https://x/hunter2")
	assert.Equal(t, folder, m.Find(settings.Values{}).Folder)
	stop()
	assert.Equal(t, m.Own, m.Find(settings.Values{}).Folder)
	stored, err := os.ReadFile(filepath.Join(folder, recordFile))
	require.NoError(t, err)
	assert.NotContains(t, string(stored), "hunter2")

	s := m.Find(settings.Values{"data": folder})
	assert.Equal(t, "/b", s.Settings.Backups.Folder)
	_, err = s.Database()
	require.ErrorContains(t, err, "last used postgres://db/hubbub")
	require.ErrorContains(t, err, "HUBBUB_DATABASE")
	_, err = s.Files()
	require.ErrorContains(t, err, "s3://s3/bucket")

	put(t, m, "/mine.yaml", "database: "+postgresURL)
	s = m.Find(settings.Values{"data": folder, "config": m.Root + "/mine.yaml"})
	assert.Equal(t, postgresURL, mustDatabase(t, s).Postgres)

	const withoutPassword = "postgres:///hubbub?host=/run/postgresql"
	publish(t, m, folder, "--database="+withoutPassword)()
	assert.Equal(t, withoutPassword, mustDatabase(t, m.Find(settings.Values{"data": folder})).Postgres)
}

func TestRunningServerOutranksEditedConfiguration(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	install(t, m, "database: "+postgresURL)
	at := storage.Location{File: m.Root + "/var/lib/hubbub/hubbub.db"}
	put(t, m, "/var/lib/hubbub/address", "")
	db := database.Open(t, at)
	assert.Equal(t, at, mustDatabase(t, m.Find(settings.Values{})))
	require.NoError(t, db.Close())
	assert.Equal(t, postgresURL, mustDatabase(t, m.Find(settings.Values{})).Postgres)
}

// After a move from the user's directory to the service's, both have a database.
func TestPrefersRunningServer(t *testing.T) {
	t.Parallel()
	const absent, empty, kept, running = "absent", "empty", "kept", "running"
	for _, c := range []struct {
		own, service string
		want         string // the folder; "" for an error that names both
		found        bool
	}{
		{kept, running, "service", true},
		{running, kept, "own", true},
		{running, absent, "own", true},
		{kept, empty, "own", true},
		{absent, kept, "service", true},
		{kept, kept, "", false},
		{running, running, "", false},
		{absent, empty, "service", false}, // a new machine: the service has not started yet
		{absent, absent, "own", false},
		{empty, empty, "own", false},
	} {
		m := newMachine(t)
		folders := map[string]string{"own": m.Own, "service": m.Root + "/var/lib/hubbub"}
		for name, state := range map[string]string{"own": c.own, "service": c.service} {
			if state != absent {
				require.NoError(t, os.MkdirAll(folders[name], 0o700))
			}
			if state == kept || state == running {
				db := database.Open(t, storage.Location{File: filepath.Join(folders[name], DatabaseFile)})
				if state == kept {
					require.NoError(t, db.Close())
				}
			}
		}
		s := m.Find(settings.Values{})
		_, err := s.ExistingDatabase()
		if c.want == "" {
			require.ErrorContains(t, err, folders["own"]+" or "+folders["service"], "%+v", c)
			continue
		}
		require.Equal(t, folders[c.want], s.Folder, "%+v", c)
		require.Equal(t, c.found, err == nil, "%+v: %v", c, err)
	}
}

func TestInstalledServiceCountsWithoutData(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	install(t, m, "")
	require.NoError(t, m.Find(settings.Values{}).RequireOnly())
	put(t, m, "/home/hubbub/"+DatabaseFile, "")
	_, err := m.Find(settings.Values{}).Database()
	require.ErrorContains(t, err, "several data folders")
	require.NoError(t, m.Find(settings.Values{"config": m.Root + serviceConfig}).RequireOnly())
}

func TestRunningServiceKeepsItsFolderUntilRestart(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	install(t, m, "data: ROOT/srv")
	r := record{Folder: m.Root + "/var/lib/hubbub"}
	running, err := r.write()
	require.NoError(t, err)
	s := m.Find(settings.Values{})
	assert.Equal(t, r.Folder, s.Folder)
	assert.Equal(t, []string{"data"}, s.Switching)
	require.NoError(t, running.Close())
	assert.Equal(t, m.Root+"/srv", m.Find(settings.Values{}).Folder)
}

func TestServerDoesNotFallBackToItsDataFolder(t *testing.T) {
	t.Parallel()
	const bucket = "s3://key:hunter2@s3/bucket"
	m := newMachine(t)
	check := func(postgres, files string) error {
		return CheckStores(m.Own, &settings.Server{Database: postgres, Files: files})
	}
	require.NoError(t, check("", ""))
	publish(t, m, m.Own, "--database="+postgresURL, "--files="+bucket)()
	require.NoError(t, check(postgresURL, bucket))
	require.NoError(t, check(postgresURL, settings.NoFiles))
	require.ErrorContains(t, check(postgresURL, ""), "last used s3://s3/bucket")
	require.ErrorContains(t, check("", bucket), "last used postgres://db/hubbub")
	put(t, m, "/home/hubbub/"+DatabaseFile, "")
	require.NoError(t, check("", ""), "going back")

	_, err := m.Find(settings.Values{}).Database()
	require.ErrorContains(t, err, "delete "+filepath.Join(m.Own, recordFile))
	require.NoError(t, os.Remove(filepath.Join(m.Own, recordFile)))
	assert.NotEmpty(t, mustDatabase(t, m.Find(settings.Values{})).File)
	require.NoError(t, check(postgresURL, ""))

	require.NoError(t, MarkMigrated(m.Own, storage.Location{Postgres: postgresURL}, bucket))
	require.ErrorContains(t, check("", bucket), "was migrated to postgres://db/hubbub:")
	require.ErrorContains(t, check(postgresURL, ""), "were migrated to s3://s3/bucket:")
	require.NoError(t, check(postgresURL, bucket))
}

func TestRelativeDataFolderIsNotCreatedElsewhere(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	put(t, m, "/srv/c.yaml", "data: d")
	put(t, m, "/srv/d/"+DatabaseFile, "")
	_, err := m.Find(settings.Values{"config": m.Root + "/srv/c.yaml"}).Database()
	require.ErrorContains(t, err, "--data="+m.Root+"/srv/d")
}

func TestErrorsNameTheSource(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	install(t, m, "file-size: banana\nroom-limit: 0\ngrace: 1s\n")
	put(t, m, serviceEnv, "HUBBUB_GRACE=soon\n")
	s := m.Find(settings.Values{})
	inFile := "(from the file " + m.Root + serviceConfig + ")"
	require.ErrorContains(t, s.Require("file-size"), inFile)
	require.ErrorContains(t, s.Explain(&settings.Error{Setting: "room-limit", Problem: "too low"}), inFile)
	require.ErrorContains(t, s.Require("grace"), "(from hubbub.service")
}

func TestServiceIsStartingWhileItsMarkerIsRecent(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	install(t, m, "")
	assert.False(t, m.Find(settings.Values{}).Starting)
	const marker = "/run/hubbub/" + StartingFile
	put(t, m, marker, "")
	assert.True(t, m.Find(settings.Values{}).Starting)
	assert.False(t, m.Find(settings.Values{"data": m.Own}).Starting, "another server")
	require.NoError(t, os.Chtimes(m.Root+marker, time.Time{}, time.Now().Add(-2*maxStart)))
	assert.False(t, m.Find(settings.Values{}).Starting)
}

func TestPrivateServerDoesNotFallBackToGuestMode(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	require.NoError(t, CheckStores(m.Own, &settings.Server{Config: serviceConfig}))
	put(t, m, "/home/hubbub/"+AddressFile, "https://voice.example.org/\n")
	require.ErrorContains(t, CheckStores(m.Own, &settings.Server{Config: serviceConfig}), "private server")
	require.ErrorContains(
		t,
		CheckStores(m.Own, &settings.Server{Config: serviceConfig, ClusterListen: ":7946"}),
		"private",
	)
	require.NoError(t, CheckStores(m.Own, &settings.Server{Config: serviceConfig, AllowGuests: true}))
	require.NoError(t, CheckStores(m.Own, &settings.Server{Config: serviceConfig, PublicURL: "https://a.example"}))
	require.Error(t, checkStillPrivate(m.Root, &settings.Server{Config: serviceConfig}, &record{Private: true}))
}

func TestMistakesInTheServicesSettingsAreFound(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	install(t, m, "tls-key: ROOT/key.pem\n")
	put(t, m, "/key.pem", "")
	put(t, m, serviceEnv, "HUBBUB_BACKUP=/x\n")
	s := m.Find(settings.Values{})
	assert.True(t, s.Complete)
	assert.Len(t, s.UnknownVariables, 1)
	assert.Equal(t, os.Getuid() == 0, len(s.RootOnlyFiles()) == 1)
	put(t, m, dropIn, "[Service]\nExecStart=\nExecStart=/usr/bin/with-secrets hubbub serve")
	assert.False(t, m.Find(settings.Values{}).Complete)
}

func TestSwitchBetweenPostgresDatabasesIsFound(t *testing.T) {
	t.Parallel()
	s := &Server{Settings: &settings.Server{Database: postgresURL}, Unknown: make(map[string]error)}
	last := &record{Stores: map[string]string{"database": describe("database", postgresURL+"2")}}
	s.compare(candidate{running: true, record: last}, settings.Values{"database": postgresURL})
	assert.Equal(t, []string{"database"}, s.Switching)
	require.Error(t, s.Require("database"), "commands must not act on the next database")
}

func TestCommandsFollowAChangedDataFolder(t *testing.T) {
	t.Parallel()
	for _, path := range []string{serviceConfig, "/own.yaml"} {
		m := newMachine(t)
		config, moved := m.Root+path, m.Root+"/srv"
		put(t, m, path, "")
		publish(t, m, m.Own, "--config="+config)()
		put(t, m, path, "data: ROOT/srv")
		assert.Equal(t, moved, m.Find(settings.Values{"config": config}).Folder, "before the next start")
		assert.Equal(t, m.Own, m.Find(settings.Values{}).Folder, "the only data")
		publish(t, m, moved, "--config="+config)()
		for _, given := range []settings.Values{{"config": config}, {}} {
			s := m.Find(given)
			require.NoError(t, s.Unclear())
			require.NoError(t, s.RequireOnly())
			assert.Equal(t, moved, s.Folder, path)
		}
		assert.Equal(t, m.Own, m.Find(settings.Values{"data": m.Own}).Folder)
	}
}

func TestConfigsNamesTheServicesFile(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	assert.Empty(t, m.Configs(m.Own))
	put(t, m, serviceConfig, "")
	assert.Equal(t, []string{m.Root + serviceConfig}, m.Configs(m.Own))
	put(t, m, "/var/lib/hubbub/"+AddressFile, "https://voice.example.org/")
	assert.Equal(t, []string{m.Root + serviceConfig}, m.Configs(m.Root+"/var/lib/hubbub"))
	assert.Empty(t, m.Configs(m.Root+"/srv/drill"), "a copy beside the service")
}

func TestServicesCommandByHandDoesNotOpenAnEmptyServer(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	install(t, m, "")
	byHand := &settings.Server{Config: m.Root + serviceConfig}
	require.NoError(t, m.CheckNotInPlaceOfService(byHand), "the service has no data")
	put(t, m, "/var/lib/hubbub/"+AddressFile, "https://voice.example.org/")
	require.ErrorContains(t, m.CheckNotInPlaceOfService(byHand), m.Root+"/var/lib/hubbub")
	require.NoError(t, m.CheckNotInPlaceOfService(&settings.Server{Config: byHand.Config, Data: m.Own}))
	require.NoError(t, m.CheckNotInPlaceOfService(&settings.Server{Config: "/other.yaml"}))
	service := Machine{Root: m.Root, Own: m.Root + "/var/lib/hubbub"}
	require.NoError(t, service.CheckNotInPlaceOfService(byHand), "the service itself")
	put(t, m, "/home/hubbub/"+AddressFile, "https://voice.example.org/")
	require.NoError(t, m.CheckNotInPlaceOfService(byHand), "it has been started this way before")
}

func TestFoldersOutsideTheServicesSandboxAreFound(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	assert.Empty(t, m.Find(settings.Values{}).Obstacle(m.Root+"/mnt/usb"), "without a service")
	install(t, m, "")
	put(t, m, dropIn, "[Service]\nReadWritePaths=-ROOT/mnt/backup ROOT/home/ada")
	s := m.Find(settings.Values{})
	assert.Empty(t, s.Obstacle(m.Root+"/var/lib/hubbub/backups"))
	assert.Empty(t, s.Obstacle(m.Root+"/mnt/backup/hubbub"))
	assert.Contains(t, s.Obstacle(m.Root+"/mnt/usb"), "ReadWritePaths")
	assert.Contains(t, s.Obstacle(m.Root+"/home/ada/backups"), "home folders")
}

func TestServicesSettingsKeepTheirSources(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	install(t, m, "")
	put(t, m, dropIn, "[Service]\nEnvironment=HUBBUB_GRACE=1s\nLoadCredential=database:ROOT/url")
	put(t, m, "/url", postgresURL)
	assert.Subset(t, settings.Show(m.Find(settings.Values{}).Layers, nil), []settings.Shown{
		{Name: "grace", Source: "variable", Value: "1s"}, {Name: "database", Source: "credential", Value: "(hidden)"},
	})
}

func TestMissesNamesStoresThatAnotherFileWouldChange(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	install(t, m, "data: ROOT/srv")
	s := m.Find(settings.Values{})
	assert.Empty(t, s.Misses(settings.Values{"data": m.Root + "/srv"}))
	assert.Equal(t, []string{"data", "database", "files"},
		s.Misses(settings.Values{"database": postgresURL, "files-url-file": "/url"}))
}
