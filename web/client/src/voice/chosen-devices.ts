export type DeviceKind = "microphone" | "camera" | "speaker";

const keyOf = (kind: DeviceKind) => `hubbub ${kind}`;

/** Keeps the user's choice for the later rooms and calls of this tab. The empty ID is the system's default. */
export function rememberDevice(kind: DeviceKind, deviceId: string): void {
  try {
    sessionStorage.setItem(keyOf(kind), deviceId);
  } catch {
    // There is no storage, or it is blocked.
  }
}

export function chosenDevice(kind: DeviceKind): string {
  try {
    return sessionStorage.getItem(keyOf(kind)) ?? "";
  } catch {
    return "";
  }
}
