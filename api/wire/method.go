package wire

import (
	"reflect"
	"runtime"
	"strconv"
	"strings"

	"hubbub/internal/policy"
)

// Method describes a protocol method. It drives dispatch, and cmd/apigen generates the OpenRPC document, the reference
// tables and the TypeScript types from it.
type Method struct {
	Name           string
	Params, Result reflect.Type
	Flags          Flags
	// Action is what the access policy must allow before the handler runs.
	Action policy.Action
	// Function names the handler, whose doc comment documents the method.
	Function string

	names []string // parameter names
}

// Flags control how a method is dispatched.
type Flags uint8

// Method flags.
const (
	// BeforeConnect allows unauthenticated clients to call the method.
	BeforeConnect Flags = 1 << iota
	// UsesDatabase sends requests through the database's per-network fair queue, one per connection at a time.
	UsesDatabase
	// LargeResponse marks a response that grows with the number of users or messages. Such requests are also rate
	// limited by response bytes.
	LargeResponse
	// NeedsConnection marks a method that concerns the WebSocket, its room membership or media. It cannot be called
	// over HTTP.
	NeedsConnection
)

// Has reports whether all the flags are set.
func (m Flags) Has(flags Flags) bool { return m&flags == flags }

// Declare describes a method handled by function. P is the params type (see [ReaderOf]) and R the result type.
func Declare[R, P any](name string, action policy.Action, function any, flags ...Flags) Method {
	m := Method{Name: name, Params: reflect.TypeFor[P](), Result: reflect.TypeFor[R](), Function: NameOf(function)}
	m.Action, m.names = action, namesOf(m.Params)
	for _, flag := range flags {
		m.Flags |= flag
	}
	return m
}

// MustHaveRule panics unless the access policy has a rule for a method's or route's action.
func MustHaveRule(action policy.Action) {
	if _, declared := policy.RuleOf(action); !declared {
		panic("the access policy has no rule for the action " + strconv.Quote(string(action)))
	}
}

// NameOf returns a function's qualified name, such as "hubbub/room.(*Room).Join".
func NameOf(function any) string {
	return strings.TrimSuffix(runtime.FuncForPC(reflect.ValueOf(function).Pointer()).Name(), "-fm")
}

// Notice is the name of a server notification with params of type P. Each notification is declared as a constant of
// this type, whose doc comment documents it.
type Notice[P any] string

// Frame encodes the notification.
func (n Notice[P]) Frame(params P) []byte { return Notification(string(n), params) }

// NotificationSpec describes a server notification.
type NotificationSpec struct {
	Name   string
	Params reflect.Type
}

// Spec describes the notification.
func (n Notice[P]) Spec() NotificationSpec { return NotificationSpec{string(n), reflect.TypeFor[P]()} }
