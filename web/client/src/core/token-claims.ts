/** Whether a token is the short form of an invitation. The form is that of api/identity/invite_code.go. */
export function isInviteCode(token: string): boolean {
  return /^[A-Za-z]{23}$/u.test(token);
}

/** Reads the claims of a JWT without verifying them. An invite code names nobody. Undefined for any other text. */
export function claimsOf(token: string): { name?: string; sub?: string } | undefined {
  if (isInviteCode(token)) return {};
  try {
    const bytes = Uint8Array.from(atob(token.split(".")[1]!.replaceAll("-", "+").replaceAll("_", "/")), (byte) =>
      byte.charCodeAt(0),
    );
    const claims: unknown = JSON.parse(new TextDecoder().decode(bytes));
    return typeof claims === "object" && claims !== null ? claims : undefined;
  } catch {
    return undefined;
  }
}
