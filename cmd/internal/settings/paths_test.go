package settings

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestURLIsRefusedAsAPathWithoutItsSecret(t *testing.T) {
	const url = "s3://key:hunter2@host/bucket/hunter2"
	checked := 0
	for name, flag := range flags() {
		if flag.PlaceHolder != "FILE" && flag.PlaceHolder != "FOLDER" {
			continue
		}
		checked++
		for _, args := range [][]string{{"--" + name + "=" + url}, {"--config=" + writeFile(t, name+": "+url)}} {
			_, err := parse(t, args...)
			require.Error(t, err, name)
			assert.Contains(t, err.Error(), name)
			assert.NotContains(t, err.Error(), "hunter2")
		}
		_, err := parse(t, "--"+name+"=$DATA/hubbub")
		require.ErrorContains(t, err, "not expanded", name)
	}
	assert.Greater(t, checked, 10)
}

func TestInvalidSettingOmitsThePasswordOfAURL(t *testing.T) {
	for _, name := range []string{"domain", "listen", "node", "cluster-listen"} {
		cfg, err := parse(t, "--"+name+"=postgres://ada:hunter2@host/db two")
		require.NoError(t, err)
		err = cfg.Check(nil)
		require.ErrorContains(t, err, name)
		assert.NotContains(t, err.Error(), "hunter2")
	}
}

func TestRemoteLocationIsNoPath(t *testing.T) {
	for _, remote := range []string{"root@nas:/backups/", "root@nas:backups", "KEY:SE/CRET@host/bucket"} {
		require.Error(t, checkPath("data", remote), remote)
		require.Error(t, CheckBackupArgument(remote), remote)
	}
	require.Error(t, CheckBackupArgument("nas:backups"))
	require.Error(t, CheckBackupArgument("~/backup.db"))
	for _, local := range []string{"daily", "hubbub-2027-01-05T03:15:00+01:00.db", "./root@nas:", "/srv/a@b:c"} {
		require.NoError(t, checkPath("data", local), local)
		require.NoError(t, CheckBackupArgument(local), local)
	}
}

func TestSeveralValuesAreRefusedForOne(t *testing.T) {
	for _, name := range []string{"backups", "files", "database", "data", "node"} {
		_, err := parse(t, "--config="+writeFile(t, name+": [a, hunter2]"))
		require.ErrorContains(t, err, name+": expected one value")
		assert.NotContains(t, err.Error(), "hunter2")
	}
	const bucket = "s3://key:hunter2@host/bucket"
	for _, several := range []string{
		"/a,/b", "/a, /b", "/a /b", bucket + ",/b", bucket + "," + bucket, bucket + "?region=r " + bucket,
	} {
		for _, err := range []error{CheckBackups(several), CheckBackupArgument(several)} {
			require.ErrorContains(t, err, "several", several)
			assert.NotContains(t, err.Error(), "hunter2")
		}
		require.Error(t, checkPath("data", several), several)
	}
	require.ErrorContains(t, CheckDatabase("postgres://a/db,postgres://ada:hunter2@b/db"), "several")
	require.NoError(t, CheckBackups("/mnt/My Disk/a,b"))
	require.ErrorContains(t, CheckBackups("s3://key:hun/ter2@host/bucket"), "%2F")
}
