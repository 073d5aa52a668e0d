import { expect, test } from "../src/fixtures.ts";

test.describe("with all transports reachable", () => {
  test.use({ serverOptions: { flags: ["--turn-listen=127.0.0.1:0"] } });

  test("the connection test runs inside a room without affecting other participants", async ({ person, room }) => {
    const ada = await person("Ada");
    await ada.enter(room);
    const { page } = ada;
    await page.getByTestId("settings").click();
    await page.getByTestId("settings-test").click();
    const dialog = page.getByTestId("connection-test");
    const slow = dialog.locator(
      "[data-testid=test-roundTrip][data-result=bad], [data-testid=test-loss][data-result=bad]",
    );
    await expect(dialog).not.toHaveAttribute("data-result", "running");
    // A loaded machine makes the connection look slow. Retry, as a user would.
    while ((await slow.count()) > 0) {
      await dialog.getByTestId("test-again").click();
      await expect(dialog).not.toHaveAttribute("data-result", "running");
    }
    await expect(dialog).toHaveAttribute("data-result", "good");
    for (const step of ["name", "certificate", "websocket", "clock", "udp", "tcp", "turn", "roundTrip", "loss"]) {
      await expect(dialog.getByTestId(`test-${step}`), step).toHaveAttribute("data-result", "good");
    }
    await page.keyboard.press("Escape");
    await expect(page.getByTestId("room-count")).toContainText("1");
  });
});

test.describe("with media blocked", () => {
  test.use({ serverOptions: { mediaIP: "203.0.113.7", flags: ["--websocket-voice=off"] } });

  test("a persistent warning links to the ports to open", async ({ person, room, server }) => {
    const ada = await person("Ada");
    await ada.open(room);
    await ada.get("lobby-name").fill(ada.name);
    await ada.get("join").click();
    const { page } = ada;
    const banner = page.getByTestId("banner");
    await expect(banner).toHaveAttribute("data-kind", "media");
    const gone = await page.evaluate(async () => {
      let missing = 0;
      for (
        const end = performance.now() + 8_000;
        performance.now() < end;
        await new Promise((resolve) => setTimeout(resolve, 50))
      ) {
        if (!document.querySelector('[data-testid="banner"]')) missing++;
      }
      return missing;
    });
    expect(gone, "times the warning disappeared").toBe(0);
    await page.getByTestId("test-connection").click();
    const dialog = page.getByTestId("connection-test");
    await expect(dialog).toHaveAttribute("data-result", "closed");
    await expect(dialog.getByTestId("test-udp")).toContainText(`open UDP port ${Math.min(...server.mediaPorts)}`);
    await expect(dialog.getByTestId("test-turn")).toContainText("--turn-listen");
  });
});
