package identity

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"

	"github.com/golang-jwt/jwt/v5"
)

// keyError reports that a token names none of the API keys.
type keyError string

func (e keyError) Error() string { return string(e) }

// explainClaims replaces a parser's error with one that names the claim to correct, and no Go type or function.
func explainClaims(token string, err error) error {
	if unknown, ok := errors.AsType[keyError](err); ok {
		return unknown
	}
	if !errors.Is(err, jwt.ErrTokenMalformed) {
		return err
	}
	claims := jwt.MapClaims{}
	if _, _, err := jwt.NewParser().ParseUnverified(token, claims); err != nil {
		return errors.New("token is malformed: not a JWT")
	}
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok && wrong.Field != "" &&
		wrong.Type != reflect.TypeFor[json.Number]() {
		return fmt.Errorf("token: %s must be %s", strings.TrimPrefix(wrong.Field, "RegisteredClaims."),
			describeType(wrong.Type))
	}
	if _, err := claims.GetAudience(); err != nil {
		return errors.New("token: aud must be a string or a list of strings")
	}
	for _, name := range [...]string{"exp", "nbf", "iat"} {
		if _, isNumber := claims[name].(float64); !isNumber && claims[name] != nil {
			return fmt.Errorf("token: %s must be a number of seconds since 1970", name)
		}
	}
	return errors.New("token is malformed: a claim has the wrong type")
}

// describeType names the JSON values that a claim's type accepts.
func describeType(t reflect.Type) string {
	switch {
	case t == reflect.TypeFor[WhisperScope]():
		return "any, room or none"
	case t.Kind() == reflect.String:
		return "a string"
	case t.Kind() == reflect.Bool:
		return "true or false"
	case t.Kind() == reflect.Slice:
		return "a list of strings"
	case t.Kind() == reflect.Struct:
		return "an object"
	}
	return "a number"
}
