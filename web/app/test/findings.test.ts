import type { TestFinding, TestStep } from "@hubbub/client";
import { expect, test } from "vitest";
import { adviceFor, detailOf, verdict } from "../src/dialogs/findings";
import { en } from "../src/i18n/en";

const found = (...findings: TestFinding[]) =>
  new Map<TestStep, TestFinding>(findings.map((finding) => [finding.step, finding]));
const good = (step: TestStep): TestFinding => ({ step, result: "good" });
const blocked = (step: TestStep, side: "network" | "server", ports = [7880]): TestFinding => ({
  step,
  result: "bad",
  problem: "blocked",
  side,
  ports,
});

test("the verdict reflects whether media flows", () => {
  expect(verdict(found(good("udp"), good("tcp"), { step: "turn", result: "skipped" }))).toBe("good");
  expect(verdict(found(blocked("udp", "network"), good("turn")))).toBe("detour");
  expect(verdict(found(good("websocket"), blocked("udp", "server"), blocked("tcp", "server")))).toBe("closed");
  expect(
    verdict(
      found(
        { step: "websocket", result: "bad", problem: "uninvited", side: "you" },
        { step: "udp", result: "skipped" },
      ),
    ),
  ).toBe("away");
});

test("advice names the side, the protocol and the port", () => {
  expect(adviceFor(en.test, blocked("udp", "server"))).toEqual({
    side: "The server:",
    text: expect.stringMatching(/open UDP port 7880 in the firewall/) as string,
  });
  expect(adviceFor(en.test, blocked("tcp", "server", [7880, 7881, 7882]))?.text).toMatch(/open TCP port 7880–7882 in/);
  expect(adviceFor(en.test, blocked("tcp", "network", []))?.text).toMatch(/allow outbound TCP\.$/);
  expect(adviceFor(en.test, blocked("turn", "network"))?.text).toMatch(/inspecting encrypted/);
  expect(adviceFor(en.test, good("udp"))).toBeUndefined();
});

test("measurements are short", () => {
  const detail = (step: TestStep, value: number) => detailOf(en.test, { step, result: "good", value });
  expect([
    detail("udp", 212.4),
    detail("loss", 0.013),
    detail("loss", 0),
    detail("loss", 0.2),
    detail("clock", -95_000),
    detail("clock", 20),
  ]).toEqual(["212 ms", "1.3 %", "0 %", "20 %", "95 s off", "in sync"]);
});
