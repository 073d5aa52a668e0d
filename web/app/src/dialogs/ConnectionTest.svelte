<script lang="ts">
  import type { TestFinding, TestStep } from "@hubbub/client";
  import { onMount } from "svelte";
  import { deviceWords } from "../i18n/device-words";
  import { useConnection, usePage } from "../state/context";
  import { copy } from "../ui/copy";
  import Icon from "../ui/Icon.svelte";
  import Modal from "../ui/Modal.svelte";
  import { adviceFor, detailOf, verdict } from "./findings";

  /** Tests each media transport, and reports whether the network or the server blocks it. */
  let { onclose }: { onclose: () => void } = $props();
  const { language, name, toasts } = usePage();
  const connection = useConnection();
  const t = $derived(language.t.test);

  const allSteps: readonly TestStep[] = [
    "name",
    "certificate",
    "websocket",
    "udp",
    "tcp",
    "turn",
    "fallback",
    "roundTrip",
    "loss",
    "clock",
  ];
  let found = $state.raw<ReadonlyMap<TestStep, TestFinding>>(new Map());
  let running = $state(false);
  const result = $derived(running ? "running" : verdict(found));
  const steps = $derived(allSteps.filter((step) => step !== "fallback" || found.has(step)));
  const hasFallback = $derived(found.get("fallback")?.result === "good");

  async function run() {
    if (running) return;
    found = new Map();
    running = true;
    const client = connection.client ?? connection.open(name || t.visitor);
    const testing = client.testConnection((finding) => (found = new Map(found).set(finding.step, finding)));
    await connection.finish(testing);
    running = false;
  }

  /** Copies a report for the server or network administrator. */
  async function copyReport() {
    const lines = steps.map((step) => {
      const finding = found.get(step);
      const words = finding ? [detailOf(t, finding), adviceFor(t, finding)?.text] : [];
      return `${finding?.result === "good" ? "✓" : finding?.result === "bad" ? "✗" : "–"} ${t.steps[step]}: ${words.filter(Boolean).join(" ")}`;
    });
    const done = await copy([`${location.host}, ${new Date().toISOString()}`, ...lines].join("\n"));
    toasts.show(done ? t.copied : t.copyFailed);
  }

  // The click that opened the dialog is the user gesture that the test tone needs.
  onMount(() => void run());
</script>

<Modal title={t.title} testid="connection-test" data-result={result} {onclose}>
  <p class="verdict {result}" role="status">
    {result === "closed" && hasFallback ? deviceWords(language.locale).onlyVoice : t.verdict[result]}
  </p>
  <ul>
    {#each steps as step (step)}
      {@const finding = found.get(step)}
      {@const advice = finding && adviceFor(t, finding)}
      <li data-testid="test-{step}" data-result={finding?.result ?? "running"}>
        <span class="mark {finding?.result ?? 'running'}">
          {#if finding?.result === "good"}<Icon name="check" size={18} />
          {:else if finding?.result === "bad"}<Icon name="alert" size={18} />{/if}
        </span>
        <span class="step">{t.steps[step]}</span>
        <span class="detail">{finding ? detailOf(t, finding) : ""}</span>
        {#if advice}
          <p>
            {#if advice.side}<strong>{advice.side}</strong>{/if}
            {advice.text}
          </p>
        {/if}
      </li>
    {/each}
  </ul>
  <div class="form-actions">
    <button type="button" class="button" data-testid="test-copy" disabled={running} onclick={copyReport}>
      {t.copy}
    </button>
    <button type="button" class="button primary" data-testid="test-again" disabled={running} onclick={run}>
      {t.again}
    </button>
  </div>
</Modal>

<style>
  .verdict {
    margin-bottom: 14px;
    font-weight: 600;
  }
  .verdict.closed,
  .verdict.away {
    color: var(--alarm);
  }
  ul {
    display: grid;
    margin-bottom: 8px;
  }
  li {
    display: grid;
    grid-template-columns: 26px minmax(0, auto) minmax(0, 1fr);
    align-items: center;
    gap: 2px 8px;
    padding: 9px 0;
    border-top: 1px solid var(--line);
  }
  .mark {
    display: grid;
    place-items: center;
    min-height: 20px;
  }
  .mark.bad {
    color: var(--alarm);
  }
  .mark.running::before,
  .mark.skipped::before {
    content: "";
    width: 8px;
    height: 8px;
    border-radius: 50%;
    background: var(--line);
  }
  .mark.running::before {
    background: var(--ember);
    animation: breathe 1.6s ease-in-out infinite;
  }
  .step {
    font-weight: 500;
  }
  .detail {
    color: var(--ink-soft);
    font-size: 0.875rem;
    text-align: end;
    font-variant-numeric: tabular-nums;
  }
  p {
    grid-column: 2 / -1;
    font-size: 0.9375rem;
  }
  @keyframes breathe {
    50% {
      opacity: 0.25;
    }
  }
</style>
