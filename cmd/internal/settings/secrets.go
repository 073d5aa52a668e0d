package settings

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/alecthomas/kong"
)

// SecretFiles holds the paths of files that contain secret settings. The "of" tag names the setting. Unlike flags and
// often the environment, files can be hidden from other local users.
type SecretFiles struct {
	APIKey        string `name:"api-key-file" of:"api-key" placeholder:"FILE" unset:"none" help:"Read --api-key from this file, one key per line. Like the files below, it is ignored if the setting itself is given."`
	ClusterKey    string `name:"cluster-key-file" of:"cluster-key" placeholder:"FILE" unset:"none" help:"Read --cluster-key from this file, one key per line."`
	Database      string `name:"database-url-file" of:"database" placeholder:"FILE" unset:"none" help:"Read --database from this file."`
	Files         string `name:"files-url-file" of:"files" placeholder:"FILE" unset:"none" help:"Read --files from this file."`
	Backups       string `name:"backups-url-file" of:"backups" placeholder:"FILE" unset:"none" help:"Read --backups from this file."`
	Redis         string `name:"redis-url-file" of:"redis" placeholder:"FILE" unset:"none" help:"Read --redis from this file."`
	WebhookSecret string `name:"webhook-secret-file" of:"webhook-secret" placeholder:"FILE" unset:"none" help:"Read --webhook-secret from this file, one per line."`
	TranslateKey  string `name:"translate-key-file" of:"translate-key" placeholder:"FILE" unset:"none" help:"Read --translate-key from this file."`
	TranscribeKey string `name:"transcribe-key-file" of:"transcribe-key" placeholder:"FILE" unset:"none" help:"Read --transcribe-key from this file."`
	OIDCSecret    string `name:"oidc-client-secret-file" of:"oidc-client-secret" placeholder:"FILE" unset:"none" help:"Read --oidc-client-secret from this file."`
	SIPTrunk      string `name:"sip-trunk-file" of:"sip-trunk" placeholder:"FILE" unset:"none" help:"Read --sip-trunk from this file."`
	ACMEBinding   string `name:"acme-binding-file" of:"acme-binding" placeholder:"FILE" unset:"none" help:"Read --acme-binding from this file."`
}

// fromSecretFile reads a setting from its secret file, or returns "" if there is none. An empty file is an error,
// because a missing key could disable authentication.
func (s *Sources) fromSecretFile(ctx *kong.Context, path *kong.Path, setting string) (value, where string, err error) {
	for _, f := range flags() {
		if f.Tag.Get("of") != setting {
			continue
		}
		file, err := s.lookUp(ctx, path, f.Name)
		if file == "" && err == nil {
			file = credential(setting)
		}
		if file == "" || err != nil {
			return "", "", err
		}
		if err := checkPath(f.Name, file); err != nil {
			return "", "", err
		}
		content, err := os.ReadFile(file) //nolint:gosec // path is set by the operator
		if err != nil {
			return "", "", &Error{f.Name, err.Error()}
		}
		text := string(content)
		if flags()[setting].IsSlice() {
			text = kong.JoinEscaped(strings.Split(text, "\n"), ',')
		}
		if value = normalize(flags()[setting], text); value == "" {
			return "", "", &Error{f.Name, file + " is empty"}
		}
		return value, "the file " + file, nil
	}
	return "", "", nil
}

// credential returns the path of the setting's systemd credential, or "" (systemd.exec(5), "Credentials").
func credential(setting string) string {
	file := filepath.Join(os.Getenv("CREDENTIALS_DIRECTORY"), setting)
	if _, err := os.Stat(file); err != nil || !filepath.IsAbs(file) { //nolint:gosec // systemd names the folder
		return ""
	}
	return file
}

// ExposedSecrets returns the settings that hold a secret in a configuration file, if every local user can read that.
func ExposedSecrets(file string) (secrets []string) {
	if file == "" || !isWorldReadable(file) {
		return nil
	}
	values, _ := FromFile(file) // its errors have been reported
	for setting := range SecretFileSettings() {
		value := values[setting]
		isAddress := strings.Contains(flags()[setting].PlaceHolder, "UR") // URL or URI
		if value != "" && (!isAddress || hasPassword.MatchString(value)) {
			secrets = append(secrets, setting)
		}
	}
	slices.Sort(secrets)
	return secrets
}

// hasPassword matches a URL with a password in its user info or its parameters.
var hasPassword = regexp.MustCompile(`:[^@]*:[^@]+@|password=`)

func isWorldReadable(file string) bool {
	path, err := filepath.Abs(file)
	if err == nil {
		path, err = filepath.EvalSymlinks(path)
	}
	for needed := os.FileMode(0o004); err == nil; needed, path = 0o001, filepath.Dir(path) {
		if info, err := os.Stat(path); err != nil || info.Mode()&needed == 0 {
			return false
		} else if path == filepath.Dir(path) {
			return true
		}
	}
	return false
}

// SecretsFromEnvironment returns the names of the secret settings that were read from environment
// variables.
func (s *Sources) SecretsFromEnvironment() []string { return s.secretsFrom(describeVariable) }

// SecretsFromCredentials returns the names of the secret settings that were read from systemd
// credentials, whether by the setting's name or by a path that was given.
func (s *Sources) SecretsFromCredentials() []string {
	folder := os.Getenv("CREDENTIALS_DIRECTORY")
	if folder == "" {
		return nil
	}
	return s.secretsFrom(func(string) string { return "the file " + folder + "/" })
}

// secretsFrom returns the secret settings whose source begins with prefix(setting), sorted.
func (s *Sources) secretsFrom(prefix func(setting string) string) (secrets []string) {
	for _, f := range flags() {
		if setting := f.Tag.Get("of"); setting != "" && strings.HasPrefix(s.found[setting], prefix(setting)) {
			secrets = append(secrets, setting)
		}
	}
	slices.Sort(secrets)
	return secrets
}
