package main

import (
	"io/fs"
	"strings"
	"text/template"
)

// render executes a template with the constants of a repository.
func render(text string, repository fs.FS) (string, error) {
	c := newConstants(repository)
	actions := template.FuncMap{
		"count":    figure(c, formatCount),
		"bytes":    figure(c, formatBytes),
		"duration": figure(c, formatDuration),
		"millis":   figure(c, formatMillis),
		"rate":     rateLimit(c, formatPerSecond),
		"paced":    rateLimit(c, formatInterval),
	}
	parsed, err := template.New("limits.md.tmpl").Funcs(actions).Parse(text)
	if err != nil {
		return "", err
	}
	var page strings.Builder
	if err := parsed.Execute(&page, nil); err != nil {
		return "", err
	}
	return page.String(), nil
}

// figure returns an action that formats one value.
func figure(c *constants, format func(int64) string) func(source, expression string) (string, error) {
	return func(source, expression string) (string, error) {
		value, err := c.lookUp(source, expression)
		if err != nil {
			return "", err
		}
		return format(value), nil
	}
}

// rateLimit returns an action that formats a token bucket's burst and refill.
func rateLimit(c *constants, formatRefill func(int64) string) func(source, burst, refill string) (string, error) {
	return func(source, burst, refill string) (string, error) {
		burstValue, err := c.lookUp(source, burst)
		if err != nil {
			return "", err
		}
		refillValue, err := c.lookUp(source, refill)
		if err != nil {
			return "", err
		}
		return formatCount(burstValue) + ", then " + formatRefill(refillValue), nil
	}
}
