import { mount } from "svelte";
import "./styles/fonts.css";
import "./styles/tokens.css";
import "./styles/base.css";
import AppView from "./App.svelte";
import { output, ringer } from "./audio/output";
import { reloadWhenOutdated } from "./auto-reload";
import { Chunks } from "./chunks";
import { App } from "./state/app.svelte";
import { suspendedCall, suspendedSession } from "./state/app/suspended";
import { changesUser, hasTokenInUrl, storedUser } from "./text/access-token";
import { limitDrawnMarks } from "./ui/limit-drawn-marks";
import { pageHistory } from "./ui/page-history";

async function createApp(): Promise<App> {
  // The development fixture. The condition removes it from production builds.
  if (import.meta.env.DEV && new URLSearchParams(location.search).has("fixture")) {
    const { fixtureApp } = await import("./fixture/scenario");
    return fixtureApp(new URLSearchParams(location.search));
  }
  output.unlockOnGesture(window);
  ringer.unlockOnGesture(window);
  // The next user must not enter the previous one's room or call.
  const [changed, previous] = [changesUser(), storedUser()];
  if (changed) for (const suspended of [suspendedSession, suspendedCall]) suspended.take();
  const replaced = window.parent !== window && hasTokenInUrl(location) && (previous !== undefined || wasReloaded());
  const app = new App();
  app.page.leavesDevicesOff = replaced;
  if (changed && previous !== undefined) {
    app.page.drafts.clearTokenUser(previous);
    app.page.memory.forgetChats();
  }
  reloadWhenOutdated(app);
  return app;
}

function wasReloaded(): boolean {
  return performance.getEntriesByType("navigation").some((entry) => "type" in entry && entry.type === "reload");
}

async function start(): Promise<void> {
  const app = await createApp();
  const chunks = new Chunks(app.connection, app.page.language);
  app.navigation.loadSession = async () => (await chunks.voice.load())?.Session;
  await app.page.language.load();
  // Back must also skip an entry that a menu or page has left before a reload.
  pageHistory();
  limitDrawnMarks(document.body);
  mount(AppView, { target: document.body, props: { app, chunks } });
}

void start();
