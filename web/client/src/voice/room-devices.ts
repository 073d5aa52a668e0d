import type { Room } from "../room.js";
import { chosenDevice, type DeviceKind } from "./chosen-devices.js";
import type { Devices } from "./types.js";

/** Devices that the room itself opens, replaces when they are unplugged, and stops when it is left. */
export function roomDevices(chosen: (kind: DeviceKind) => string = chosenDevice): Devices<Room> {
  return {
    openMicrophone: (room, deviceId = chosen("microphone")) =>
      openOrDefault(deviceId, (options) => room.acquireMicrophone(options)),
    openCamera: (room) => openOrDefault(chosen("camera"), (options) => room.acquireCamera(options)),
  };
}

/** Opens a device, or the default one if that is missing. */
export async function openOrDefault<T>(
  deviceId: string,
  open: (options: { deviceId?: string }) => Promise<T>,
): Promise<T> {
  if (deviceId === "") return open({});
  try {
    return await open({ deviceId });
  } catch (error) {
    if ((error as { reason?: string }).reason !== "missing") throw error;
    return open({});
  }
}
