// Package redisstore implements the stores that the nodes of a cluster share through Redis: [Presence], [Calls] and
// [Inbox]. Keys and stored formats must stay compatible with earlier releases, which may run in the same cluster.
//
// Only the main package imports it. Everything else sees the stores through interfaces, which keeps go-redis out of
// its build.
package redisstore
