package oidc

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"golang.org/x/oauth2"
)

// addUserInfo adds the UserInfo claims that the ID token lacks. It returns ErrUnavailable if they cannot be fetched.
func (p *Provider) addUserInfo(
	ctx context.Context, k *discovery, token *oauth2.Token, subject string, claims map[string]any,
) error {
	if k.UserInfoEndpoint() == "" {
		return nil
	}
	more := make(map[string]any)
	info, err := k.UserInfo(ctx, oauth2.StaticTokenSource(token))
	if err == nil {
		err = info.Claims(&more)
	}
	switch {
	case err != nil:
		return fmt.Errorf("%w: UserInfo request failed: %s", ErrUnavailable,
			shorten(withoutToken(err, token.AccessToken)))
	case info.Subject == "": // an error object with status 200
		return fmt.Errorf("%w: the UserInfo response has no subject", ErrUnavailable)
	case info.Subject != subject: // OpenID Connect Core 1.0, section 5.3.2
		return errors.New("the UserInfo response is for a different subject")
	}
	maps.Copy(more, claims)
	maps.Copy(claims, more)
	return nil
}

// stringClaim returns the first of the named claims that is a non-empty string.
func stringClaim(claims map[string]any, names ...string) string {
	for _, name := range names {
		if value, _ := claims[name].(string); strings.TrimSpace(value) != "" {
			return strings.TrimSpace(value)
		}
	}
	return ""
}

// lacksRoles reports whether the role claim is needed and absent.
func (p *Provider) lacksRoles(claims map[string]any) bool {
	_, found := claimValues(claims, p.Roles.Claim)
	return p.Roles.used() && !found
}

const overageRemedy = "Microsoft Entra does that above 200 groups: emit only the groups assigned to the application, or use app roles"

// withheld reports whether the provider says that it has a claim but did not include it: a
// distributed claim (OpenID Connect Core 1.0, section 5.6.2), as in Microsoft Entra's group overage,
// or Entra's short form of that, hasgroups.
func withheld(claims map[string]any, name string) bool {
	elsewhere, _ := claims["_claim_names"].(map[string]any)
	outer, _, _ := strings.Cut(name, ".")
	return elsewhere[name] != nil || elsewhere[outer] != nil ||
		name == "groups" && fmt.Sprint(claims["hasgroups"]) == "true"
}

// parseUser reads the standard claims (OpenID Connect Core 1.0, section 5.1) and the role claim.
func (p *Provider) parseUser(sub Subject, claims map[string]any) User {
	sub.Session = stringClaim(claims, "sid")
	user := User{
		Subject: sub,
		Login:   stringClaim(claims, "preferred_username", "nickname", "email"),
		Name:    stringClaim(claims, "name", "nickname", "given_name", "preferred_username"),
		Picture: stringClaim(claims, "picture"),
	}
	switch {
	case !p.Roles.used():
	case !p.lacksRoles(claims):
		user.RoleValues, _ = claimValues(claims, p.Roles.Claim)
	case withheld(claims, p.Roles.Claim):
		user.RolesUnknown = true
		p.withheldWarning.Do(func() {
			p.log.Warn("provider withheld the role claim, leaving the user's role unchanged",
				"oidc-role-claim", p.Roles.Claim, "subject", sub.Subject, "hint", overageRemedy)
		})
	default:
		p.missingWarning.Do(func() {
			p.log.Warn("role claim missing, the provider may need another --oidc-scope or a claim mapper",
				"oidc-role-claim", p.Roles.Claim, "subject", sub.Subject, "claims", slices.Sorted(maps.Keys(claims)))
		})
	}
	return user
}
