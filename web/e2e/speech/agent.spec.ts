import { spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import type { Page } from "@playwright/test";
import { expect, test } from "../src/fixtures.ts";
import { ask, House } from "../src/house.ts";
import { installVoice, PYTHON, synthesize, transcribeHeard } from "./voice.ts";

const EXAMPLE = fileURLToPath(new URL("../../../examples/pipecat/agent.py", import.meta.url));
const PATIENTLY = { timeout: 120_000 };

test.use({ serverOptions: { flags: ["--limits=off"] } });

/** Starts the example, and resolves to a function that ends it. */
async function startAgent(url: string, token: string): Promise<() => Promise<void>> {
  const env = { ...process.env, HUBBUB: url, TOKEN: token };
  const agent = spawn(PYTHON, [EXAMPLE], { env, stdio: ["ignore", "pipe", "inherit"] });
  const exited = once(agent, "exit");
  const first = await Promise.race([once(agent.stdout, "data"), exited]);
  expect(String(first)).toContain("ready");
  return async () => {
    agent.kill("SIGINT"); // one Ctrl-C must end it, also between two calls
    await exited;
  };
}

const hasHeardSound = (page: Page) => page.waitForFunction(() => window.voice.sound, undefined, PATIENTLY);

test("the Pipecat example greets, is interrupted, and answers", async ({ person, server }, testInfo) => {
  const story = await synthesize("Please tell me a very long story about a dragon.", testInfo.outputPath("story.wav"));
  const question = await synthesize("What is the capital of France?", testInfo.outputPath("question.wav"));
  const ada = await person("Ada", { viewport: { width: 1280, height: 800 } });
  const { page } = ada;
  ada.watch.allow(/ScriptProcessorNode is deprecated|AudioContext was not allowed to start/);
  await page.addInitScript(installVoice);
  await new House(server).settle(ada);
  const [{ token, bot }] = (await ask(page, [["make_bot", { name: "Oracle" }]])) as [
    { token: string; bot: { id: string } },
  ];
  const stopAgent = await startAgent(server.url, token);
  try {
    const state = ada.get("tile-agent-state");
    await ask(page, [["whisper", { to: bot.id, text: "Hello" }]]);
    await page.getByRole("navigation").getByText("Oracle").first().click();
    await ada.get("conversation-call").click();
    await ada.get("confirm").click();
    await hasHeardSound(page);
    await expect(state).toHaveText("Listening", PATIENTLY);
    expect(await transcribeHeard(page)).toMatch(/hello.*ask me anything/i);

    await page.evaluate(() => window.voice.listen());
    const asked = await page.evaluate((wave) => window.voice.say(wave), story);
    await expect(state).toHaveText("Thinking", PATIENTLY);
    await hasHeardSound(page);
    await expect(state).toHaveText("Speaking");
    const storyDelay = (await page.evaluate(() => window.voice.sound!.from)) - asked;

    const interrupted = await page.evaluate(() => performance.now());
    const askedAgain = await page.evaluate((wave) => window.voice.say(wave), question);
    await expect(state).not.toHaveText("Speaking");
    const stopDelay = (await page.evaluate(() => window.voice.sound!.until)) - interrupted;

    await page.evaluate(() => window.voice.listen());
    await expect(state).toHaveText("Speaking", PATIENTLY);
    await expect(state).toHaveText("Listening", PATIENTLY);
    const answerDelay = (await page.evaluate(() => window.voice.sound!.from)) - askedAgain;
    const answer = await transcribeHeard(page);
    expect(answer).toMatch(/Paris/);
    console.log(`Answer: ${answer.trim()}`);
    console.log(`From the end of a question to its answer: ${storyDelay.toFixed()} and ${answerDelay.toFixed()} ms`);
    console.log(`From the start of an interruption to silence: ${stopDelay.toFixed()} ms`);
  } finally {
    await stopAgent();
  }
});
