package main

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/goccy/go-yaml"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cmd/internal/settings"
	"hubbub/test/helpers/cli"
	"hubbub/test/helpers/logcapture"
)

// TestKubernetesBaseMatchesTheServer gives the pod's environment to the server's parser, and compares the resulting
// settings with the ports, probes and grace period of the pod.
func TestKubernetesBaseMatchesTheServer(t *testing.T) {
	t.Parallel()
	var base struct {
		ConfigMapGenerator []struct{ Literals []string } `yaml:"configMapGenerator"`
	}
	var set struct {
		Spec struct {
			Template struct {
				Spec struct {
					Grace      int `yaml:"terminationGracePeriodSeconds"`
					Containers []struct {
						Args  []string
						Env   []struct{ Name, Value string }
						Ports []struct {
							Port     int `yaml:"containerPort"`
							Protocol string
						}
						Probe struct {
							Get struct {
								Host string
								Port int
							} `yaml:"httpGet"`
						} `yaml:"readinessProbe"`
					}
				}
			}
		}
	}
	require.NoError(t, yaml.Unmarshal([]byte(logcapture.File(t, "../../deploy/kubernetes/kustomization.yaml")), &base))
	require.NoError(t, yaml.Unmarshal([]byte(logcapture.File(t, "../../deploy/kubernetes/statefulset.yaml")), &set))
	pod := set.Spec.Template.Spec
	container := pod.Containers[0]
	env := map[string]string{
		"HUBBUB_CLUSTER_KEY": base64.StdEncoding.EncodeToString([]byte(cli.Secret)),
		"HUBBUB_DATABASE":    "postgres://db/hubbub",
		"HUBBUB_DATA":        "/data",
	}
	for _, literal := range base.ConfigMapGenerator[0].Literals {
		name, value, _ := strings.Cut(literal, "=")
		env[name] = value
	}
	for _, variable := range container.Env {
		env[variable.Name] = strings.ReplaceAll(variable.Value, "$(HOST_IP)", "192.0.2.1")
	}
	cfg, err := arguments(
		container.Args,
	).settings(settings.NewSourcesWith(func(name string) string { return env[name] }))
	require.NoError(t, err)

	assert.Greater(t, time.Duration(pod.Grace)*time.Second, cfg.DrainTimeout+stopTimeout)
	assert.Equal(t, cfg.AdminListen, fmt.Sprint(container.Probe.Get.Host, ":", container.Probe.Get.Port))
	var ports []string
	for _, p := range container.Ports {
		ports = append(ports, fmt.Sprintf("192.0.2.1:%d%s", p.Port, p.Protocol))
	}
	want := []string{cfg.Listen, cfg.ClusterListen, cfg.ClusterListen + "UDP", "192.0.2.1:7947UDP"}
	for worker := range cfg.MediaWorkers {
		media := fmt.Sprint(cfg.MediaIP[0], ":", cfg.MediaPort+worker)
		want = append(want, media, media+"UDP")
	}
	assert.ElementsMatch(t, want, ports)
}
