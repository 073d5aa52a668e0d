import type { BroadcastStatus } from "../core/protocol.js";
import type { Room } from "../room.js";
import type { ControlledElement } from "./controller-types.js";
import { RecordingWatch, type Capture } from "./recording-watch.js";
import { roomIdOf } from "./saved-session.js";

/** Whether the joined room, or else the element's room, is being recorded, broadcast or transcribed. */
export class CaptureNotice {
  readonly #element: ControlledElement;
  readonly #joined: () => Room | undefined;
  readonly #changed: () => void;
  #watch: RecordingWatch | undefined;
  /** The `#roomId` of the room that was last known to be recorded. */
  #recordedRoomId: string | undefined;
  /** The result of the last poll, and the `#roomId` of its room. */
  #polled: (Capture & { id: string }) | undefined;

  constructor(element: ControlledElement, joined: () => Room | undefined, changed: () => void) {
    this.#element = element;
    this.#joined = joined;
    this.#changed = changed;
  }

  get recorded(): boolean {
    const room = this.#joined();
    return room ? room.recording !== undefined : this.#recordedRoomId === this.#roomId;
  }

  get broadcast(): BroadcastStatus | undefined {
    const room = this.#joined();
    return room ? room.broadcast : this.#lastPoll?.broadcast;
  }

  get transcribing(): boolean {
    const room = this.#joined();
    if (!room) return this.#lastPoll?.transcribing === true;
    return room.captions.status?.transcribing === true || room.recording?.transcript === true;
  }

  /** Records what the user has seen of a room, so that the notice stays after they leave it. */
  noteRecording(roomId: string, isRecorded: boolean): void {
    this.#recordedRoomId = isRecorded ? roomId : undefined;
  }

  /** Polls the element's room while `wanted`. Call it after each change of the element. */
  poll(wanted: boolean): void {
    const { server, room, token, isConnected } = this.#element;
    const target = { server, room, token };
    const polls = wanted && isConnected && room !== "";
    if (polls && this.#watch?.update(target)) return;
    this.#watch?.close();
    this.#watch = undefined;
    if (!polls) return;
    const id = roomIdOf(server, room);
    this.#watch = new RecordingWatch(this.#element, target, (capture) => {
      this.#polled = { ...capture, id };
      this.noteRecording(id, capture.recorded === true);
      this.#changed();
    });
  }

  get #lastPoll(): Capture | undefined {
    return this.#polled?.id === this.#roomId ? this.#polled : undefined;
  }

  get #roomId(): string {
    return roomIdOf(this.#element.server, this.#element.room);
  }
}
