<script lang="ts">
  import { fly } from "svelte/transition";
  import { useCalls, useConnection, useNavigation, usePage, useRooms } from "../state/context";
  import type { Outcome } from "../state/room/calls.svelte";
  import Icon from "../ui/Icon.svelte";
  import { duration } from "../text/duration";

  let { outcome }: { outcome: Outcome } = $props();
  const { language, titles } = usePage();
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
          outcome.kind === "dnd"
        ? ""
        : t.again,
  );
  async function goBack() {
    const { place } = navigation;
    await rooms.rejoin(outcome.back);
    // The offer stays if the user declined to join a recorded room.
    if (navigation.place !== place) calls.dismiss();
  }
  const mayCall = $derived(again !== "" && connection.client !== null && !calls.busy);
</script>

<aside
  data-testid="call-outcome"
  data-kind={outcome.kind}
  aria-label={t.with(outcome.person.name)}
  transition:fly={{ y: -10, duration: 200 }}
  onpointerenter={() => calls.readOutcome(true)}
  onpointerleave={() => calls.readOutcome(false)}
  onfocusin={() => calls.readOutcome(true)}
  onfocusout={() => calls.readOutcome(false)}
>
  <p role="status">
    {t.outcome[outcome.kind](outcome.person.name)}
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
  aside {
    position: fixed;
    z-index: 9;
    top: max(14px, env(safe-area-inset-top));
    left: 0;
    right: 0;
    display: flex;
    align-items: center;
    gap: 6px 12px;
    width: fit-content;
    max-width: min(680px, 100vw - 24px);
    margin: 0 auto;
    padding: 10px 10px 10px 22px;
    border-radius: 28px;
    background: var(--surface);
    box-shadow:
      inset 0 0 0 1px var(--line),
      var(--shadow-high);
  }
  p {
    flex: 1 1 auto;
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
      padding-left: 18px;
    }
    p {
      flex-basis: 0;
    }
    .actions {
      order: 1;
      width: 100%;
    }
  }
</style>
