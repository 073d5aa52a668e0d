<script lang="ts">
  import { prefersReducedMotion } from "svelte/motion";
  import { slide } from "svelte/transition";
  import { useCalls, useConnection, useNavigation, usePage, usePeople, useRooms } from "../state/context";
  import type { Outcome } from "../state/room/calls.svelte";
  import { isCallRoom } from "../state/room/describe-end";
  import Icon from "../ui/Icon.svelte";
  import { duration } from "../text/duration";

  let { outcome }: { outcome: Outcome } = $props();
  const { language, titles } = usePage();
  const users = usePeople();
  const connection = useConnection();
  const calls = useCalls();
  const navigation = useNavigation();
  const rooms = useRooms();
  const t = $derived(language.t.call);
  const again = $derived(
    outcome.kind === "missed"
      ? t.callBack
      : outcome.kind === "elsewhere" ||
          outcome.kind === "forbidden" ||
          outcome.kind === "busy" ||
          outcome.kind === "inCall" ||
          outcome.kind === "dnd"
        ? ""
        : t.again,
  );
  const text = $derived.by(() => {
    const { kind, person, to = "" } = outcome;
    return kind === "left"
      ? t.outcome.left(users.label(person), isCallRoom(to) ? "" : titles.of(to))
      : t.outcome[kind](users.label(person));
  });
  async function goBack() {
    const { place } = navigation;
    await rooms.rejoin(outcome.back);
    // The offer stays if the user declined to join a recorded room.
    if (navigation.place !== place) calls.dismiss();
  }
  const mayCall = $derived(again !== "" && connection.client !== null && connection.may("call") && !calls.busy);
</script>

<aside
  data-testid="call-outcome"
  data-kind={outcome.kind}
  aria-label={t.with(users.label(outcome.person))}
  transition:slide={{ duration: prefersReducedMotion.current ? 0 : 200 }}
  onpointerenter={() => calls.readOutcome(true)}
  onpointerleave={() => calls.readOutcome(false)}
  onfocusin={() => calls.readOutcome(true)}
  onfocusout={() => calls.readOutcome(false)}
>
  <p role="status">
    {text}
    {#if outcome.duration !== undefined}<span class="lasted">{duration(outcome.duration)}</span>{/if}
  </p>
  {#if outcome.back || mayCall}
    <div class="actions">
      {#if outcome.back}
        <button
          type="button"
          class="button primary"
          data-testid="call-back-to-room"
          disabled={rooms.joining}
          onclick={goBack}
        >
          {t.backTo(titles.of(outcome.back))}
        </button>
      {/if}
      {#if mayCall}
        <button
          type="button"
          class="button"
          data-testid="call-again"
          onclick={() => calls.place(outcome.person, outcome.media)}
        >
          <Icon name={outcome.media === "video" ? "video" : "phone"} size={18} />
          {again}
        </button>
      {/if}
    </div>
  {/if}
  <button type="button" class="icon-button" aria-label={language.t.app.close} onclick={() => calls.dismiss()}>
    <Icon name="close" size={20} />
  </button>
</aside>

<style>
  /* A strip above the page, which shrinks or scrolls, so that nothing is covered. */
  :global(body:has(> [data-testid="call-outcome"])) {
    display: flex;
    flex-direction: column;
    height: 100dvh;
  }
  :global(body:has(> [data-testid="call-outcome"]) > :not(.home, .full)) {
    flex: none;
  }
  :global(body:has(> [data-testid="call-outcome"]) > :is(.home, .full)) {
    flex: 1 1 0;
    min-height: 0;
  }
  /* Automatic margins would shrink it in a flex column. */
  :global(body:has(> [data-testid="call-outcome"]) > .lobby) {
    width: 100%;
  }
  aside {
    order: -1;
    position: sticky;
    z-index: 9;
    top: 0;
    display: flex;
    align-items: center;
    justify-content: center;
    gap: 4px 12px;
    padding: max(6px, env(safe-area-inset-top)) 8px 6px 16px;
    border-bottom: 1px solid var(--line);
    background: var(--surface);
  }
  p {
    font-weight: 600;
    line-height: 1.35;
    overflow-wrap: anywhere;
  }
  .lasted {
    margin-left: 6px;
    white-space: nowrap;
    font-weight: 500;
    font-variant-numeric: tabular-nums;
    color: var(--ink-soft);
  }
  .actions {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 6px;
  }
  .button {
    min-height: 40px;
    overflow-wrap: anywhere;
  }
  .icon-button {
    flex: none;
  }
  @media (max-width: 620px) {
    aside {
      flex-wrap: wrap;
    }
    p {
      flex: 1 1 0;
    }
    .actions {
      order: 1;
      width: 100%;
    }
  }
</style>
