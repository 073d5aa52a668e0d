import { signedIn } from "./signed-in";

/** The result of an OIDC sign-in. */
export type OidcOutcome =
  | "done"
  | "added"
  | "declined"
  | "expired"
  | "away"
  | "unavailable"
  | "failed"
  | "uninvited"
  | "outsider"
  | "namesake"
  | "taken"
  | "waiting"
  | "disabled";

/** The last OIDC result, until it has been shown. */
export const oidcResult = $state<{ outcome: OidcOutcome | null }>({ outcome: null });

/** The query parameter in which the server returns the result. */
const resultParam = "sign-in";

/** Reads the result and removes it from the URL, which users copy and reload. */
export function consumeOidcResult(address: Pick<Location, "pathname" | "search" | "hash"> = location): void {
  const query = new URLSearchParams(address.search);
  const outcome = query.get(resultParam) as OidcOutcome | null;
  if (outcome === null) return;
  query.delete(resultParam);
  history.replaceState(null, "", address.pathname + (query.size > 0 ? `?${query}` : "") + address.hash);
  if (outcome === "done" || outcome === "added") signedIn.remember(true);
  oidcResult.outcome = outcome;
}
