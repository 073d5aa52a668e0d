import { canNotify, clearNotification, notify } from "../../notifications/platform/system";
import { AlertClaims } from "../app/alert-claims";
import { hasAttention } from "../app/attention";

/** How long the browser's tabs have to agree on which of them rings. */
const claimMs = 150;

/** The system notification for an incoming call or ring while the window has no focus, if they are supported and permitted. */
export class CallNotification {
  readonly #claims = new AlertClaims();
  readonly #kind: "call" | "ring";
  #shown = "";

  constructor(kind: "call" | "ring" = "call") {
    this.#kind = kind;
  }

  /** Resolves to false if another tab rings for this call. */
  async show(title: Promise<string>, body: string, call: string): Promise<boolean> {
    this.close();
    this.#shown = call;
    const mine = (await this.#claims.claim(`call-${call}`, claimMs)) || hasAttention();
    void title.then((title) => {
      if (mine && this.#shown === call && !hasAttention())
        void notify({ title, body, tag: `call-${call}`, target: { [this.#kind]: call }, sticky: true });
    });
    return mine;
  }

  close(): void {
    if (this.#shown !== "") void clearNotification(`call-${this.#shown}`);
    this.#shown = "";
  }
}

/** Requests notification permission if it is undecided. Must be called from a user gesture. */
export function requestNotificationPermission(): void {
  if (canNotify() && Notification.permission === "default") void Notification.requestPermission().catch(() => {});
}
