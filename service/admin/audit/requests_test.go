package audit

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/api/spec"
	"hubbub/test/helpers/logcapture"
)

// TestAuditRulesMatchTheProtocol checks that each rule names a method, its params and a known action.
func TestAuditRulesMatchTheProtocol(t *testing.T) {
	t.Parallel()
	var protocol struct {
		Methods []struct {
			Name   string
			Params []struct{ Name string }
		}
	}
	require.NoError(t, json.Unmarshal([]byte(spec.OpenRPC), &protocol))
	params := make(map[string][]string)
	for _, m := range protocol.Methods {
		params[m.Name] = []string{}
		for _, p := range m.Params {
			params[m.Name] = append(params[m.Name], p.Name)
		}
	}
	for method, rules := range auditRules() {
		require.NotNil(t, params[method], method)
		for _, rule := range rules {
			assert.Subset(t, params[method], strings.Fields(rule.details+" "+rule.when), method)
			assert.NoError(t, CheckAction(rule.action), method)
		}
	}
}

func TestAuditActionsHaveLabels(t *testing.T) {
	t.Parallel()
	labels := logcapture.File(t, "../../../web/app/src/i18n/en/audit.ts")
	for _, rules := range auditRules() {
		for _, rule := range rules {
			assert.Contains(t, labels, `"`+rule.action+`"`, "%s has no label", rule.action)
		}
	}
}
