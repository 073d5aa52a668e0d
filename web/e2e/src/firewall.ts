import type { Page } from "@playwright/test";
import { UNSHAPED } from "./bottleneck.ts";
import type { Server } from "./server.ts";
import { SlowLine } from "./slow-line.ts";

/** A firewall between one browser and the server's media ports, which silently drops packets while it is closed. */
export class Firewall {
  private constructor(private readonly line: SlowLine) {}

  /** Starts closed. It applies to the pages that are loaded afterwards. */
  static async around(page: Page, server: Server): Promise<Firewall> {
    const firewall = new Firewall(await SlowLine.between(page.context(), server.mediaPorts));
    page.context().once("close", () => void firewall.line.stop());
    firewall.close();
    return firewall;
  }

  close(): void {
    const dropping = { ...UNSHAPED, loss: 1 };
    this.line.shape({ down: dropping, up: dropping });
  }

  open(): void {
    this.line.shape({});
  }
}
