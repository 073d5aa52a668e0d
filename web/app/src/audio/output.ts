/** Milliseconds after which a context that has not started counts as blocked. */
const STALE = 1_000;

/** Firefox and Safari lack `setSinkId` on a context, and some browsers on an element too. */
interface Routable {
  readonly sinkId?: unknown;
  setSinkId?: (id: string) => Promise<void>;
}

/** Starts a sound, and returns its last source. */
type Schedule = (outlet: Outlet) => AudioScheduledSourceNode | undefined;

/** Where to connect a sound. */
export interface Outlet {
  readonly context: AudioContext;
  readonly node: AudioNode;
}

/**
 * Plays on one output device, and follows its changes. All audio except the room's goes through here, which
 * `test/output.test.ts` enforces.
 *
 * WebKit starts a context only during capture or a user gesture, and from then on lets it suspend and resume freely
 * (`AudioContext::willBeginPlayback`). Its `setSinkId` needs a gesture too. Sounds arrive without one, so they share a
 * context and an element that an earlier gesture has prepared.
 */
export class Output {
  /** An alert is waiting, probably for a gesture. */
  isBlocked = false;
  onblockedchange: () => void = () => {};
  /** The browser has let the context run. */
  hasRun = false;
  /** The latest alert of each kind that waits for the context. */
  readonly #alerts = new Map<string, Schedule>();
  #device: string | undefined;
  #context: AudioContext | undefined;
  #stream: { node: AudioNode; element: HTMLAudioElement } | undefined;
  readonly #followers = new Set<WeakRef<Routable>>();
  #holders = 0;
  #unlocked = false;

  constructor(device?: string) {
    this.#device = device;
  }

  /** Empty for the system's default; undefined switches `play` off. */
  setDevice(device: string | undefined): void {
    this.#device = device;
    this.#unlocked &&= !device || this.#stream !== undefined;
    this.#routeAll();
  }

  /** Does in each gesture what the browser has refused outside of one. */
  unlockOnGesture(target: EventTarget): void {
    const unlock = () => {
      // Not every key is a gesture, and browsers log a warning when they refuse.
      if (this.#device === undefined || navigator.userActivation?.isActive === false) return;
      this.#routeAll();
      // Chromium needs no preparation, and on Android an output that opens before the microphone can echo.
      const needsUnlocking = !this.#unlocked && !/Android/u.test(navigator.userAgent);
      if (!needsUnlocking && this.#alerts.size === 0) return;
      const { context, release } = this.hold();
      void context
        .resume()
        .then(
          () => (this.#unlocked = this.hasRun = true),
          () => {},
        )
        .finally(release);
    };
    for (const type of ["click", "keydown"]) target.addEventListener(type, unlock, { capture: true });
  }

  createElement(): HTMLAudioElement {
    const element = new Audio();
    this.follow(element);
    return element;
  }

  /** Whether a speaker is plugged in, which a browser tells even while it does not list devices. */
  async finds(device: string): Promise<boolean> {
    return new Audio().setSinkId(device).then(
      () => true,
      (error: DOMException) => error.name !== "NotFoundError",
    );
  }

  /** Routes an element for its lifetime. It can be a Svelte attachment. */
  readonly follow = (element: HTMLMediaElement): void => {
    this.#followers.add(new WeakRef(element));
    element.addEventListener("loadstart", () => this.#routeAll());
  };

  /** Await it between setting a source and playing, or the start may be heard on the previous device. */
  async route(target: Routable): Promise<void> {
    const device = this.#device ?? "";
    if (target.sinkId !== device) await target.setSinkId?.(device).catch(() => {}); // retried in the next gesture
  }

  /**
   * Without holders the context is suspended, since a running one costs CPU and battery. `throughElement` is for loud
   * sounds, since a phone's echo cancellation may miss Web Audio.
   */
  hold(throughElement = false): Outlet & { release: () => void } {
    const context = (this.#context ??= this.#createContext());
    const direct = !throughElement && (!this.#device || "setSinkId" in context);
    const stream = direct ? undefined : (this.#stream ??= this.#createStream(context));
    if (stream?.element.paused) void stream.element.play().catch(() => {});
    let held = true;
    this.#holders++;
    const release = () => {
      if (!held) return;
      held = false;
      if (--this.#holders > 0) return;
      this.#stream?.element.pause();
      void context.suspend().catch(() => {});
    };
    return { context, node: stream?.node ?? context.destination, release };
  }

  /**
   * Calls `schedule` once the context runs, and holds it until the returned source has ended. If it does
   * not start soon, nothing is scheduled: queued sounds would all play together at the next gesture.
   */
  async play(schedule: Schedule, throughElement = false) {
    if (this.#device === undefined) return;
    const { release, ...outlet } = this.hold(throughElement);
    const running = await new Promise<boolean>((resolve) => {
      const timer = setTimeout(resolve, STALE, false);
      // Whatever `state` says: a suspend may be pending.
      void outlet.context
        .resume()
        .then(
          () => resolve(true),
          () => resolve(false),
        )
        .finally(() => clearTimeout(timer));
    });
    const last = running ? schedule(outlet) : undefined;
    if (last) last.addEventListener("ended", release);
    else release();
  }

  /** Like `play`, for what the user must not miss. It waits for the context, until a later alert of its kind replaces it. */
  async alert(kind: string, schedule: Schedule): Promise<void> {
    if (this.#device === undefined || typeof AudioContext === "undefined") return;
    const isWaiting = this.#alerts.has(kind);
    this.#alerts.set(kind, schedule);
    if (isWaiting) return;
    const { release, ...outlet } = this.hold();
    const timer = setTimeout(() => this.#setBlocked(true), STALE);
    // A resume that the browser refuses stays pending until a later one succeeds (Web Audio API, "resume()").
    const isRunning = await outlet.context.resume().then(
      () => true,
      () => false,
    );
    clearTimeout(timer);
    const latest = this.#alerts.get(kind);
    this.#alerts.delete(kind);
    this.hasRun ||= isRunning;
    this.#setBlocked(false);
    const last = isRunning ? latest?.(outlet) : undefined;
    if (last) last.addEventListener("ended", release);
    else release();
  }

  /**
   * Sets `isBlocked` now if a ring would need a click, while the user may still be looking. A phone rings only while the
   * page is visible, and on Android no output may open before the microphone.
   */
  probe(): void {
    const isPhone = /Android|iPhone|iPad/u.test(navigator.userAgent);
    const isUntouched = !this.hasRun && navigator.userActivation?.hasBeenActive !== true;
    if (isUntouched && !isPhone) void this.alert("probe", () => undefined);
  }

  #setBlocked(isBlocked: boolean): void {
    if (isBlocked === this.isBlocked) return;
    this.isBlocked = isBlocked;
    this.onblockedchange();
  }

  #createContext(): AudioContext {
    const context = new AudioContext({ latencyHint: "interactive" });
    this.#followers.add(new WeakRef(context as Routable));
    this.#routeAll();
    return context;
  }

  #createStream(context: AudioContext) {
    const node = new MediaStreamAudioDestinationNode(context);
    const element = this.createElement();
    element.hidden = true;
    element.srcObject = node.stream;
    // WebKit does not retain detached elements.
    document.body.append(element);
    return { node, element };
  }

  #routeAll(): void {
    for (const follower of this.#followers) {
      const target = follower.deref();
      if (!target) this.#followers.delete(follower);
      else void this.route(target);
    }
  }
}

/** The chosen speaker. One per document, as the permission to play is. */
export const output = new Output("");
/** The optional second device for incoming calls. */
export const ringer = new Output();
