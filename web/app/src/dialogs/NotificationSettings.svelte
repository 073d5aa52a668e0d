<script lang="ts">
  import { detectBrowser } from "./browser";
  import { useNotifications, usePage } from "../state/context";
  import { clockOf, minuteOf } from "../text/quiet";

  /** This device's notifications and the user's quiet hours. */
  const { language, quiet } = usePage();
  const notifications = useNotifications();
  const t = $derived(language.t.notifications);
  const { mode: way } = $derived(notifications);
  const browser = detectBrowser(navigator.userAgent, navigator.maxTouchPoints);
  /** iOS supports notifications only for home screen apps. */
  const toInstall = $derived(browser === "ios" && way === "unsupported");
  const { timeZone } = Intl.DateTimeFormat().resolvedOptions();
  const hours = $derived(quiet.hours);

  function change(which: "from" | "to", clock: string) {
    const minute = minuteOf(clock);
    if (!hours || minute === undefined) return;
    const next = { ...hours, zone: timeZone, [which]: minute };
    if (next.from !== next.to) void notifications.setQuiet(next);
  }
</script>

<section data-testid="notifications" data-way={way}>
  <p role="status">
    {notifications.failed ? t.failed : toInstall ? t.install : t[way]}
    {#if way === "blocked"}{t.allow[browser]}{/if}
  </p>
  {#if way === "off"}
    <button
      type="button"
      class="button"
      data-testid="notifications-on"
      disabled={notifications.working}
      onclick={() => notifications.turnOn()}
    >
      {notifications.working ? t.working : t.turnOn}
    </button>
  {:else if way === "push" || way === "page"}
    <button type="button" class="button" data-testid="notifications-off" onclick={() => notifications.turnOff()}>
      {t.turnOff}
    </button>
  {/if}
  <label class="check">
    <input
      type="checkbox"
      data-testid="quiet-hours"
      bind:checked={
        () => hours !== null,
        (on) => void notifications.setQuiet(on ? { from: 22 * 60, to: 7 * 60, zone: timeZone } : null)
      }
    />
    {t.quiet}
  </label>
  {#if hours}
    <div class="hours">
      <label>
        {t.from}
        <input
          type="time"
          class="input"
          data-testid="quiet-from"
          value={clockOf(hours.from)}
          onchange={(event) => change("from", event.currentTarget.value)}
        />
      </label>
      <label>
        {t.to}
        <input
          type="time"
          class="input"
          data-testid="quiet-to"
          value={clockOf(hours.to)}
          onchange={(event) => change("to", event.currentTarget.value)}
        />
      </label>
    </div>
    <p class="hint">{t.quietHint} {hours.zone === timeZone ? "" : t.zone(hours.zone)}</p>
  {/if}
</section>

<style>
  section {
    display: grid;
    justify-items: start;
    gap: 12px;
  }
  p {
    text-wrap: pretty;
  }
  .hint {
    font-size: 0.9375rem;
    color: var(--ink-soft);
  }
  .hours {
    display: flex;
    flex-wrap: wrap;
    gap: 12px 20px;
  }
  .hours label {
    display: flex;
    align-items: center;
    gap: 10px;
  }
  .hours .input {
    width: auto;
  }
</style>
