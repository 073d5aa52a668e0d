<script lang="ts">
  import { ringWords } from "../i18n/ring-words";
  import { useCalls, useConnection, useHome, usePage, usePeople } from "../state/context";
  import type { Chat } from "../state/room/chat.svelte";
  import type { Entry } from "../text/timeline";
  import Icon from "../ui/Icon.svelte";
  import { describeRecord } from "./call-record";
  import { isMissedCall } from "./summary";

  /** A call record in a direct conversation or group chat. */
  let { entry, chat, now }: { entry: Entry; chat: Chat; now: number } = $props();
  const { language, titles } = usePage();
  const connection = useConnection();
  const home = useHome();
  const people = usePeople();
  const calls = useCalls();
  const t = $derived(language.t.chat);
  const call = $derived(entry.call!);
  const other = $derived(chat.conversation?.people.find((person) => person.id !== chat.self));
  const missed = $derived(isMissedCall(call, entry.own));
  const taken = $derived(call.state === "ended");
  const ringText = $derived(ringWords(language.locale));
  /** An earlier call that was cut off by a failure has no duration either, but is then not the newest. */
  const isRunning = $derived(
    call.duration === undefined &&
      connection.groupCalls.has(chat.conversation?.id ?? "") &&
      chat.entries.findLast(({ kind }) => kind === "call")?.key === entry.key,
  );
  function nameOf(id: string): string {
    const name = people.of(id)?.name ?? chat.conversation?.people.find((member) => member.id === id)?.name;
    return name === undefined ? language.t.home.deletedUser : people.label({ id, name });
  }
  const words = $derived.by(() => {
    const facts = {
      own: entry.own,
      name: entry.own ? (other ? people.label(other) : "") : people.label(entry),
      room: call.room === undefined ? "" : titles.of(call.room),
      people: language.list(call.people?.map(nameOf) ?? []),
      isRunning,
    };
    return describeRecord(call, facts, ringText, t);
  });
</script>

<p class:missed data-testid="call-message" data-state={call.state} data-seq={entry.seq} data-key={entry.key}>
  <Icon name={!taken ? "phone-off" : call.media === "video" ? "video" : "phone"} size={18} />
  <span>{words}</span>
  <time datetime={new Date(entry.time).toISOString()} title={language.when.exact(entry.time)}>
    {language.when.short(entry.time, now)}
  </time>
  {#if call.room !== undefined && missed && home.rooms.has(call.room)}
    {@const { room } = call}
    <button type="button" class="button" onclick={() => home.show({ kind: "room", room })}>
      {ringText.record.open}
    </button>
  {:else if other && !taken}
    <button type="button" class="button" disabled={calls.busy} onclick={() => calls.place(other, call.media)}>
      {entry.own ? language.t.call.again : language.t.call.callBack}
    </button>
  {/if}
</p>

<style>
  p {
    flex: none;
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 6px 10px;
    width: fit-content;
    max-width: 100%;
    min-height: 44px;
    margin: 14px 0 0 44px;
    padding: 6px 8px 6px 16px;
    border-radius: 22px;
    background: color-mix(in srgb, var(--ink) 5%, transparent);
    font-size: 0.9375rem;
  }
  .missed {
    background: var(--alarm-wash);
    color: var(--alarm);
    font-weight: 600;
  }
  time {
    padding-right: 8px;
    font-size: 0.8125rem;
    font-weight: 400;
    color: var(--ink-soft);
  }
  .missed time {
    color: inherit;
  }
  .button {
    min-height: 34px;
    font-size: 0.875rem;
    color: var(--ink);
  }
</style>
