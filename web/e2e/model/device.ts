/** `localStorage` or `sessionStorage`. */
export class ModelStorage {
  readonly #items = new Map<string, string>();

  get length(): number {
    return this.#items.size;
  }

  key(index: number): string | null {
    return [...this.#items.keys()][index] ?? null;
  }

  getItem(key: string): string | null {
    return this.#items.get(key) ?? null;
  }

  setItem(key: string, text: string): void {
    this.#items.set(key, text);
  }

  removeItem(key: string): void {
    this.#items.delete(key);
  }
}

export interface Channel {
  readonly name: string;
  receive(data: unknown): void;
}

/** One browser on one machine: what its tabs share. */
export class Device {
  readonly storage = new ModelStorage();
  readonly channels = new Set<Channel>();
  /** The user has allowed the microphone, so there is no further prompt. */
  allowsMicrophone = false;
  online = true;
  /** A firewall lets only HTTPS through. */
  blocksWebRTC = false;
  asleep = false;
  /** Milliseconds by which its clock is ahead, after sleep. */
  clockOffset = 0;
  /** Milliseconds that a token or a capture device takes. */
  lag = 0;

  constructor(
    readonly name: string,
    readonly user: string,
  ) {}

  get isReachable(): boolean {
    return this.online && !this.asleep;
  }
}
