const KEY = "hubbub microphone";

/** Keeps the user's choice for the later rooms and calls of this tab. */
export function rememberMicrophone(deviceId: string): void {
  try {
    sessionStorage.setItem(KEY, deviceId);
  } catch {
    // There is no storage, or it is blocked.
  }
}

export function chosenMicrophone(): string | undefined {
  try {
    return sessionStorage.getItem(KEY) ?? undefined;
  } catch {
    return undefined;
  }
}
