import { Emitter } from "../core/emitter.js";
import { chosenDevice, rememberDevice, type DeviceKind } from "../voice/chosen-devices.js";

/** The devices that the user has chosen in this tab. `opened` follows a permission, which reveals the devices' names. */
export class DeviceChoice extends Emitter<{ changed: () => void; opened: () => void }> {
  /** For a page whose storage is blocked. */
  readonly #chosen = new Map<DeviceKind, string>();

  readonly subscribe = (changed: () => void): (() => void) => this.on("changed", changed);

  /** The empty ID is the system's default. */
  of(kind: DeviceKind): string {
    return chosenDevice(kind) || (this.#chosen.get(kind) ?? "");
  }

  choose(kind: DeviceKind, deviceId: string): void {
    this.#chosen.set(kind, deviceId);
    rememberDevice(kind, deviceId);
    this.emit("changed");
  }

  previewOpened(): void {
    this.emit("opened");
  }
}
