package redact

import "regexp"

var (
	userInfo    = regexp.MustCompile(`://\S*@`)
	placeholder = regexp.MustCompile(`^://(USER|PASSWORD|KEY|SECRET|[:\[\]])+@$`)
	secretQuery = regexp.MustCompile(`(?i)([?&][a-z_-]*(?:password|secret|token|key)=)[^&\s"]+`)
)

// Credentials omits the user info and the secret query parameters of every URL in a message. Placeholders such as
// USER:PASSWORD stay.
func Credentials(message string) string {
	message = userInfo.ReplaceAllStringFunc(message, func(found string) string {
		if placeholder.MatchString(found) {
			return found
		}
		return "://" + omitted + "@"
	})
	return secretQuery.ReplaceAllString(message, "${1}"+omitted)
}
