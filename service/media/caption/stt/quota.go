package stt

import (
	"fmt"
	"net/netip"
	"time"

	"hubbub/internal/quota"
)

// quotaPeriod is the time in which a used-up quota refills.
const quotaPeriod = 24 * time.Hour

// QuotaError means that a request was not sent, because a quota of audio time is used up.
type QuotaError struct {
	Wait time.Duration // until the request would fit
}

func (e *QuotaError) Error() string {
	return fmt.Sprintf("transcription quota is used up for %s", e.Wait.Round(time.Second))
}

// audioQuota limits the audio that a node sends, in whole seconds. A nil limiter is unlimited.
type audioQuota struct {
	total     *quota.Limiter[struct{}]
	byUser    *quota.Limiter[string]
	byNetwork *quota.Limiter[netip.Prefix]
}

func newAudioQuota(s Settings) audioQuota {
	return audioQuota{
		total:     dailyLimiter[struct{}](s.Quota),
		byUser:    dailyLimiter[string](s.UserQuota),
		byNetwork: dailyLimiter[netip.Prefix](s.UserQuota),
	}
}

func dailyLimiter[K comparable](audio time.Duration) *quota.Limiter[K] {
	if audio <= 0 {
		return nil
	}
	seconds := secondsOf(audio)
	return quota.NewLimiter[K](quotaPeriod/time.Duration(seconds), seconds)
}

func secondsOf(audio time.Duration) int { return int((audio + time.Second - 1) / time.Second) }

// charge counts audio against all quotas of a key, or against none if it returns a *QuotaError.
func (q audioQuota) charge(key quota.Key, audio time.Duration) (refund func(), err error) {
	c := charges{seconds: secondsOf(audio)}
	addCharge(&c, q.total, struct{}{})
	if key.User != "" {
		addCharge(&c, q.byUser, key.User)
	}
	if key.Network.IsValid() {
		addCharge(&c, q.byNetwork, key.Network)
	}
	if c.wait > 0 {
		c.refund()
		return nil, &QuotaError{c.wait}
	}
	return c.refund, nil
}

// charges are the attempts to count one request.
type charges struct {
	seconds int
	wait    time.Duration // the longest of those that failed
	refunds []func()      // of those that succeeded
}

func addCharge[K comparable](c *charges, l *quota.Limiter[K], key K) {
	if l == nil {
		return
	}
	wait := l.AdmitAmount(time.Now(), key, c.seconds)
	if c.wait = max(c.wait, wait); wait == 0 {
		c.refunds = append(c.refunds, func() { l.Refund(key, c.seconds) })
	}
}

func (c *charges) refund() {
	for _, f := range c.refunds {
		f()
	}
}
