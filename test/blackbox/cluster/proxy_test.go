package cluster

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/program"
	"hubbub/test/helpers/wait"
)

const (
	proxyPort = 21300
	// proxySource is the proxies' source address, which Debian's Caddy cannot configure.
	proxySource = "127.0.0.1"
	deploy      = "../../../deploy/"
	// unpacked is where scripts/install-test-deps puts nginx and Caddy: as packages they would
	// listen on this machine's port 80.
	unpacked = "../../../.cache/"
	// proxyName is what the examples call the service.
	proxyName = "voice.example.org"
	// nodesInExample is the number of nodes that deploy/nginx.conf lists.
	nodesInExample = 3
)

// proxy is a reverse proxy configured from deploy/.
type proxy struct {
	ip   string
	port int
	tls  *tls.Config // of its clients; nil: plain HTTP
}

// proxyConfig says where a proxy listens and which example it uses.
type proxyConfig struct {
	host        int  // last byte of its address
	behindProxy bool // behind other, trusted proxies
	secure      bool // serves https://voice.example.org instead of plain HTTP on its IP address
	standalone  bool // uses the example for a standalone server; requires secure
}

func (p *proxy) address() string { return fmt.Sprintf("%s:%d", p.ip, p.port) }

// origin is the origin of the web app behind the proxy.
func (p *proxy) origin() string {
	if p.tls != nil {
		return fmt.Sprintf("https://%s:%d", proxyName, p.port)
	}
	return "http://" + p.address()
}

// dial connects to the proxy from an address.
func (p *proxy) dial(from string) func(ctx context.Context, network, _ string) (net.Conn, error) {
	return func(ctx context.Context, network, _ string) (net.Conn, error) {
		d := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(from)}}
		return d.DialContext(ctx, network, p.address())
	}
}

// http returns a client with the given source address.
func (p *proxy) http(t *testing.T, from string) *http.Client {
	t.Helper()
	transport := &http.Transport{DialContext: p.dial(from), TLSClientConfig: p.tls.Clone(), ForceAttemptHTTP2: true}
	t.Cleanup(transport.CloseIdleConnections)
	return &http.Client{Transport: transport}
}

// get requests a path like a browser.
func (p *proxy) get(t *testing.T, from, path string) (status int, body string) {
	t.Helper()
	response, err := p.http(t, from).Get(p.origin() + path)
	require.NoError(t, err)
	read, err := io.ReadAll(response.Body)
	require.NoError(t, errors.Join(err, response.Body.Close()))
	return response.StatusCode, string(read)
}

// proxyStarter starts a proxy in front of these nodes.
type proxyStarter func(c *cluster, cfg proxyConfig, nodes ...string) *proxy

func findNginx(t *testing.T) string {
	t.Helper()
	return program.Find(t, "nginx", unpacked+"nginx/usr/sbin/nginx")
}

// eachProxy runs a test for each kind of proxy that deploy/ has examples for. Caddy is the one that
// CADDY names, as `make proxies` does with the newest, or Debian's.
func eachProxy(t *testing.T, test func(t *testing.T, start proxyStarter)) {
	t.Run("nginx", func(t *testing.T) {
		command := findNginx(t)
		test(t, func(c *cluster, cfg proxyConfig, nodes ...string) *proxy {
			return startNginx(t, command, c, cfg, nodes)
		})
	})
	t.Run("caddy", func(t *testing.T) {
		command := program.Find(t, "caddy", os.Getenv("CADDY"), unpacked+"caddy/usr/bin/caddy")
		test(t, func(c *cluster, cfg proxyConfig, nodes ...string) *proxy {
			return startCaddy(t, command, c, cfg, nodes)
		})
	})
}

// example is a file of deploy/, to be edited for the addresses of a test.
type example struct {
	t    *testing.T
	name string
	text string
}

func readExample(t *testing.T, name string) *example {
	t.Helper()
	text, err := os.ReadFile(deploy + name)
	require.NoError(t, err)
	return &example{t, name, string(text)}
}

// edit replaces the matches of pattern, which must match.
func (e *example) edit(pattern, to string) {
	e.t.Helper()
	re := regexp.MustCompile("(?m)" + pattern)
	require.Regexp(e.t, re, e.text, e.name)
	e.text = re.ReplaceAllLiteralString(e.text, to)
}

// uncomment enables a commented-out line of the example.
func (e *example) uncomment(line string) {
	e.t.Helper()
	e.edit(`#   `+regexp.QuoteMeta(line), line)
}

func writeConfiguration(t *testing.T, name, text string) (path string) {
	t.Helper()
	path = filepath.Join(t.TempDir(), name)
	require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

func startNginx(t *testing.T, command string, c *cluster, cfg proxyConfig, nodes []string) *proxy {
	t.Helper()
	p := &proxy{ip: c.local.Host(cfg.host), port: proxyPort}
	if cfg.standalone {
		conf := readExample(t, "nginx-one-server.conf")
		conf.edit(`127.0.0.1:8080`, nodes[0])
		certificate, key := writeCertificate(t, p)
		p.runNginx(
			t,
			command,
			fmt.Sprintf(
				"server {\nlisten %s ssl;\nserver_name %s;\nssl_certificate %s;\nssl_certificate_key %s;\n%s}\n",
				p.address(),
				proxyName,
				certificate,
				key,
				conf.text,
			),
		)
		return p
	}
	conf := readExample(t, "nginx.conf")
	for i := range nodesInExample {
		if i < len(nodes) {
			conf.edit(fmt.Sprintf(`node%d:8080`, i+1), nodes[i])
		} else {
			conf.edit(fmt.Sprintf(`^ +server node%d:.*\n`, i+1), "")
		}
	}
	if cfg.behindProxy {
		conf.uncomment("set_real_ip_from  203.0.113.0/24;")
		conf.uncomment("real_ip_header    X-Forwarded-For;")
		conf.uncomment("real_ip_recursive on;")
		conf.edit(`203.0.113.0/24`, proxySource)
	}
	if cfg.secure {
		certificate, key := writeCertificate(t, p)
		conf.edit(`^ +listen 80;\n`, "")
		conf.uncomment("listen 443 ssl http2;")
		conf.uncomment("server_name         voice.example.org;")
		conf.uncomment("ssl_certificate     /etc/nginx/certs/fullchain.pem;")
		conf.uncomment("ssl_certificate_key /etc/nginx/certs/privkey.pem;")
		conf.edit(`listen 443`, "listen "+p.address())
		conf.edit(`/etc/nginx/certs/fullchain.pem`, certificate)
		conf.edit(`/etc/nginx/certs/privkey.pem`, key)
	} else {
		conf.edit(`listen 80;`, "listen "+p.address()+";")
	}
	p.runNginx(t, command, conf.text)
	return p
}

// runNginx starts nginx with a file of its conf.d.
func (p *proxy) runNginx(t *testing.T, command, included string) {
	t.Helper()
	file := writeConfiguration(
		t,
		"nginx.conf",
		"daemon off;\nmaster_process off;\npid nginx.pid;\nerror_log stderr;\nevents {}\nhttp {\n"+
			"access_log off;\nclient_body_temp_path body;\nproxy_temp_path proxy;\nfastcgi_temp_path fastcgi;\n"+
			"uwsgi_temp_path uwsgi;\nscgi_temp_path scgi;\n"+included+"}\n",
	)
	p.run(t, command, "-p", filepath.Dir(file), "-c", file, "-e", "stderr")
}

// writeCertificate creates a proxy certificate that its clients trust.
func writeCertificate(t *testing.T, p *proxy) (certificate, key string) {
	t.Helper()
	signer, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	template := &x509.Certificate{DNSNames: []string{proxyName}, NotAfter: time.Now().Add(time.Hour)}
	signed, err := x509.CreateCertificate(rand.Reader, template, template, &signer.PublicKey, signer)
	require.NoError(t, err)
	private, err := x509.MarshalPKCS8PrivateKey(signer)
	require.NoError(t, err)
	public := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: signed})
	p.tls = &tls.Config{RootCAs: x509.NewCertPool(), ServerName: proxyName, MinVersion: tls.VersionTLS12}
	p.tls.RootCAs.AppendCertsFromPEM(public)
	return writeConfiguration(t, "fullchain.pem", string(public)),
		writeConfiguration(t, "privkey.pem",
			string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private})))
}

func startCaddy(t *testing.T, command string, c *cluster, cfg proxyConfig, nodes []string) *proxy {
	t.Helper()
	p := &proxy{ip: c.local.Host(cfg.host), port: proxyPort}
	newest := command == os.Getenv("CADDY")
	name, upstreams := "Caddyfile", "\tto "
	if cfg.standalone {
		name, upstreams = "Caddyfile-one-server", "\treverse_proxy "
	}
	conf := readExample(t, name)
	conf.edit(`^`+upstreams+`.*$`, upstreams+strings.Join(nodes, " "))
	switch {
	case cfg.standalone:
		newest = false // that example has no optional directives
	case strings.HasSuffix(nodes[0], strconv.Itoa(httpPort)):
		conf.edit(`health_port 8081`, "health_port "+strconv.Itoa(adminPort))
	default:
		conf.edit(`^\thealth_.*\n`, "") // the upstream is a proxy, which has no health endpoint
	}
	if cfg.behindProxy {
		conf.uncomment("trusted_proxies 203.0.113.0/24")
		conf.edit(`203.0.113.0/24`, proxySource)
	}
	if newest {
		conf.uncomment("stream_close_delay 10m")
	}
	http, https := proxyPort, proxyPort+1
	if cfg.secure {
		http, https = https, http
		certificate, key := writeCertificate(t, p) // instead of one from Let's Encrypt
		conf.edit(`^voice.example.org \{`,
			fmt.Sprintf("voice.example.org {\n\tbind %s\n\ttls %s %s", p.ip, certificate, key))
	} else {
		conf.edit(`^voice.example.org \{`, fmt.Sprintf("http://:%d {\n\tbind %s", p.port, p.ip))
	}
	conf.text = fmt.Sprintf(
		"{\n\tadmin off\n\thttp_port %d\n\thttps_port %d\n\tstorage file_system %s\n}\n",
		http,
		https,
		t.TempDir(),
	) + conf.text
	p.run(t, command, "run", "--adapter", "caddyfile", "--config", writeConfiguration(t, "Caddyfile", conf.text))
	return p
}

// run starts the proxy's command, and waits until it listens.
func (p *proxy) run(t *testing.T, name string, args ...string) {
	t.Helper()
	cmd := exec.Command(name, args...)
	cmd.Env = append(os.Environ(), "XDG_CONFIG_HOME="+t.TempDir())
	var out strings.Builder
	cmd.Stdout, cmd.Stderr = &out, &out
	require.NoError(t, cmd.Start())
	t.Cleanup(func() {
		assert.NoError(t, cmd.Process.Signal(syscall.SIGTERM))
		_ = cmd.Wait()
		if t.Failed() {
			t.Logf("%s:\n%s", name, &out)
		}
	})
	wait.Until(t, name+" listens", func() bool { return listens(p.address()) })
}
