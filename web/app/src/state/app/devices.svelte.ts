import {
  canSelectSpeaker,
  listCameras,
  listMicrophones,
  listSpeakers,
  onDevicesChanged,
  type AudioDevice,
} from "@hubbub/client";

/** The reactive list of microphones, speakers and cameras. */
export class Devices {
  microphones = $state.raw<readonly AudioDevice[]>([]);
  speakers = $state.raw<readonly AudioDevice[]>([]);
  cameras = $state.raw<readonly AudioDevice[]>([]);
  readonly canSelectSpeaker = canSelectSpeaker();

  /** Called when a device is added or removed. */
  onchange: () => void = () => {};

  /** Watches for device changes. Returns an unsubscribe function. */
  watch(): () => void {
    return onDevicesChanged(() => {
      void this.refresh();
      this.onchange();
    });
  }

  /** Call again once permission is granted: device labels are empty until then. */
  async refresh(): Promise<void> {
    this.microphones = await listMicrophones().catch(() => []);
    if (this.canSelectSpeaker) this.speakers = await listSpeakers().catch(() => []);
    this.cameras = await listCameras().catch(() => []);
  }
}
