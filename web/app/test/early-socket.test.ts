import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { EarlySocket } from "../src/state/app/early-socket";

class Socket {
  readonly CONNECTING = 0;
  readyState = 1;
  onopen: (() => void) | undefined;
  readonly close = vi.fn();
}

let sockets: Socket[];
let early: EarlySocket;

beforeEach(() => {
  vi.useFakeTimers();
  sockets = [];
  early = new EarlySocket(() => sockets[sockets.push(new Socket()) - 1] as unknown as WebSocket);
  early.renew();
});
afterEach(() => void vi.useRealTimers());

test("a socket is handed over once, and then left open", () => {
  expect([early.take(), early.take()]).toEqual([sockets[0], undefined]);
  vi.runAllTimers();
  early.close();
  expect(sockets[0]!.close).not.toHaveBeenCalled();
});

test("a socket is closed before the server gives up on it, also after a sleep", () => {
  vi.advanceTimersByTime(14_000);
  expect(sockets[0]!.close).toHaveBeenCalled();
  early.renew();
  vi.setSystemTime(Date.now() + 60_000);
  expect(early.take()).toBeUndefined();
});

test("a handshake is not interrupted", () => {
  sockets[0]!.readyState = 0;
  early.renew();
  expect(sockets[0]!.close).not.toHaveBeenCalled();
  sockets[0]!.onopen!();
  expect(sockets[0]!.close).toHaveBeenCalled();
});
