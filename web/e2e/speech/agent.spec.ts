import { spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import type { Page } from "@playwright/test";
import { expect, test } from "../src/fixtures.ts";
import { ask, House } from "../src/house.ts";
import type { Person } from "../src/person.ts";
import type { Server } from "../src/server.ts";
import { startSlowWhisper } from "./slow-whisper.ts";
import { installVoice, MODELS, PYTHON, steadyVoice, synthesize, transcribeHeard } from "./voice.ts";

const EXAMPLE = fileURLToPath(new URL("../../../examples/pipecat/agent.py", import.meta.url));
const AGENT_VOICE = "en_US-ljspeech-medium";
const QUESTION = "What is the capital of France?";
/** In milliseconds: Pipecat's `user_turn_stop_timeout` of 5 s, and enough for a wrong response to be spoken after it. */
const TRANSCRIPT_DELAY = 15_000;
const PATIENTLY = { timeout: 120_000 };

test.use({ serverOptions: { flags: ["--limits=off"] }, bypassCSP: true });

/** Starts the example, and resolves to a function that ends it. */
async function startAgent(url: string, token: string, models = MODELS): Promise<() => Promise<void>> {
  const env = { ...process.env, HUBBUB: url, TOKEN: token, MODELS: models, VOICE: await steadyVoice(AGENT_VOICE) };
  const agent = spawn(PYTHON, [EXAMPLE], { env, stdio: ["ignore", "pipe", "inherit"] });
  const exited = once(agent, "exit");
  const first = await Promise.race([once(agent.stdout, "data"), exited]);
  expect(String(first)).toContain("ready");
  return async () => {
    agent.kill("SIGINT"); // one Ctrl-C must end it, also between two calls
    await exited;
  };
}

interface CreatedBot {
  token: string;
  bot: { id: string };
}

/** Signs in the server's owner, with `window.voice`, and creates a bot. */
async function createBot(owner: Person, server: Server): Promise<CreatedBot> {
  owner.watch.allow(/AudioContext was not allowed to start/);
  await owner.page.addInitScript(installVoice);
  await new House(server).settle(owner);
  const [created] = await ask(owner.page, [["make_bot", { name: "Oracle" }]]);
  return created as CreatedBot;
}

async function callBot(caller: Person, id: string): Promise<void> {
  await ask(caller.page, [["whisper", { to: id, text: "Hello" }]]);
  await caller.page.getByRole("navigation").getByText("Oracle").first().click();
  await caller.get("conversation-call").click();
  await caller.get("confirm").click();
}

const hasHeardSound = (page: Page) => page.waitForFunction(() => window.voice.sound, undefined, PATIENTLY);

test("the Pipecat example greets, is interrupted, and answers", async ({ person, server }, testInfo) => {
  const story = await synthesize("Please tell me a very long story about a dragon.", testInfo.outputPath("story.wav"));
  const question = await synthesize(QUESTION, testInfo.outputPath("question.wav"));
  const ada = await person("Ada", { viewport: { width: 1280, height: 800 } });
  const { page } = ada;
  const { token, bot } = await createBot(ada, server);
  const stopAgent = await startAgent(server.url, token);
  try {
    const state = ada.get("tile-agent-state");
    await callBot(ada, bot.id);
    await hasHeardSound(page);
    await expect(state).toHaveText("Listening", PATIENTLY);
    expect(await transcribeHeard(page)).toMatch(/welcome.*ask me anything/i);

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

test("the Pipecat example answers an interruption whose transcript is late", async ({ person, server }, testInfo) => {
  const question = await synthesize(QUESTION, testInfo.outputPath("question.wav"));
  const ada = await person("Ada", { viewport: { width: 1280, height: 800 } });
  const { page } = ada;
  const { token, bot } = await createBot(ada, server);
  const whisper = await startSlowWhisper(TRANSCRIPT_DELAY);
  const stopAgent = await startAgent(server.url, token, whisper.url);
  try {
    const state = ada.get("tile-agent-state");
    await callBot(ada, bot.id);
    await hasHeardSound(page);
    await page.evaluate((wave) => window.voice.say(wave), question);
    await expect(state).not.toHaveText("Speaking");

    await page.evaluate(() => window.voice.listen());
    await expect(state).toHaveText("Speaking", PATIENTLY);
    await expect(state).toHaveText("Listening", PATIENTLY);
    expect(await transcribeHeard(page)).toMatch(/Paris/);
  } finally {
    await stopAgent();
    whisper.close();
  }
});
