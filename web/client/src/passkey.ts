/**
 * - `unsupported`: the browser or the page's origin does not support passkeys
 * - `cancelled`: the user dismissed the prompt, or it timed out
 * - `known`: this device already has a passkey for the account
 * - `failed`: any other error
 */
export type PasskeyProblem = "unsupported" | "cancelled" | "known" | "failed";

/** A serialized `PublicKeyCredential`. */
type CredentialJSON = Readonly<Record<string, unknown>>;

export class PasskeyError extends Error {
  readonly reason: PasskeyProblem;

  constructor(reason: PasskeyProblem, cause?: unknown) {
    super(`no passkey: ${reason}`, { cause });
    this.name = "PasskeyError";
    this.reason = reason;
  }
}

/** Whether this browser can use passkeys on this page. */
export function canUsePasskeys(): boolean {
  return typeof PublicKeyCredential !== "undefined" && "parseCreationOptionsFromJSON" in PublicKeyCredential;
}

/** Registers a passkey. Takes and returns WebAuthn Level 3 JSON (section 5.1.8, `RegistrationResponseJSON`). */
export function createPasskey(options: unknown): Promise<CredentialJSON> {
  return runCeremony(() => {
    const publicKey = PublicKeyCredential.parseCreationOptionsFromJSON(
      options as PublicKeyCredentialCreationOptionsJSON,
    );
    return navigator.credentials.create({ publicKey });
  });
}

/** Authenticates with a passkey. Returns `AuthenticationResponseJSON`. */
export function usePasskey(options: unknown): Promise<CredentialJSON> {
  return runCeremony(() => {
    const publicKey = PublicKeyCredential.parseRequestOptionsFromJSON(options as PublicKeyCredentialRequestOptionsJSON);
    return navigator.credentials.get({ publicKey });
  });
}

async function runCeremony(request: () => Promise<Credential | null>): Promise<CredentialJSON> {
  if (!canUsePasskeys()) throw new PasskeyError("unsupported");
  try {
    const credential = await request();
    if (credential) return { ...(credential as PublicKeyCredential).toJSON() };
  } catch (cause) {
    const { name } = cause as DOMException;
    const reason =
      name === "NotAllowedError" || name === "AbortError"
        ? "cancelled"
        : name === "InvalidStateError"
          ? "known"
          : "failed";
    throw new PasskeyError(reason, cause);
  }
  throw new PasskeyError("cancelled");
}
