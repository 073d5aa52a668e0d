package identity

import "strings"

// DeviceTokenPrefix distinguishes an account's device tokens from access tokens.
const DeviceTokenPrefix = "hbd_"

// IsDeviceToken reports whether a token claims to be a device token.
func IsDeviceToken(token string) bool { return strings.HasPrefix(token, DeviceTokenPrefix) }
