<script lang="ts">
  import type { MemberSection } from "@hubbub/client";
  import { tick, untrack } from "svelte";
  import { openPerson } from "../../state/app/global-dialogs.svelte";
  import { useHome, usePage } from "../../state/context";
  import MemberRow from "./MemberRow.svelte";
  import type { MemberWindow } from "./member-window.svelte";
  import { lineOf, membersOn, placeSections } from "./rows";

  /** Draws the members in view. It is one tab stop, with the keys of a listbox (WAI-ARIA Authoring Practices). */
  let { members }: { members: MemberWindow } = $props();
  const { language } = usePage();
  const home = useHome();
  const t = $derived(language.t);
  const id = $props.id();

  const overscan = 6;
  const lineHeight = 2.75 * parseFloat(getComputedStyle(document.documentElement).fontSize);
  let list = $state<HTMLElement>();
  /** Anchors the profile card, since a row may be replaced while that is open. */
  let cursor = $state<HTMLElement>();
  let height = $state(0);
  let topLine = $state(0);
  let wanted = $state(0);
  let activeUser: string | undefined;

  const active = $derived(Math.max(0, Math.min(wanted, members.total - 1)));
  const placed = $derived(placeSections(members.page?.sections ?? []));
  const lines = $derived(members.total + placed.length);
  const linesInView = $derived(Math.ceil(height / lineHeight));
  const shown = $derived.by(() => {
    const top = Math.min(topLine, Math.max(0, lines - linesInView));
    const [from, to] = [top - overscan, top + linesInView + overscan];
    return placed
      .map((part) => ({ ...part, indexes: membersOn(part, from, to) }))
      .filter(({ indexes }) => indexes.length > 0);
  });
  const indexes = $derived(shown.flatMap((part) => part.indexes));
  const rooms = $derived(
    new Map(
      [...home.listedRooms.values()]
        .filter(({ lasting }) => !lasting?.textOnly)
        .flatMap(({ name, people = [] }) => people.map((person) => [person.id, name])),
    ),
  );

  $effect(() => {
    const [first = 0, last = 0] = [indexes[0], indexes.at(-1)];
    untrack(() => members.show(first, last));
  });
  // The selection stays on its user while others come and go.
  $effect(() => {
    const { members: loaded = [], offset = 0 } = members.page ?? {};
    const found = loaded.findIndex((member) => member.id === activeUser);
    if (found >= 0) wanted = offset + found;
  });

  function title({ kind, name = "" }: MemberSection): string {
    if (kind === "group") return name;
    return kind === "online" || kind === "offline" ? t.home[kind] : t.people.roles[kind];
  }

  function select(index: number) {
    wanted = Math.max(0, Math.min(index, members.total - 1));
    activeUser = members.at(wanted)?.id;
  }

  async function open(index: number) {
    const member = members.at(index);
    select(index);
    await tick();
    if (member && cursor) openPerson(member, cursor);
  }

  function onkeydown(event: KeyboardEvent) {
    if (event.altKey || event.ctrlKey || event.metaKey) return;
    const page = Math.max(1, linesInView - 2);
    const steps = { ArrowDown: 1, ArrowUp: -1, PageDown: page, PageUp: -page, Home: -Infinity, End: Infinity };
    const step = (steps as Partial<Record<string, number>>)[event.key];
    if (step !== undefined) {
      select(active + step);
      void tick().then(() => cursor?.scrollIntoView({ block: "nearest" }));
    } else if (event.key === "Enter" || event.key === " ") void open(active);
    else return;
    event.preventDefault();
    event.stopPropagation();
  }

  /** Starts from the view, if the selection was scrolled out of it. */
  function onfocus() {
    if (!indexes.includes(active)) select(indexes.find((index) => lineOf(placed, index) > topLine) ?? 0);
  }

  export function focus(): void {
    list?.focus();
  }
</script>

<div
  class="list"
  role="listbox"
  tabindex="0"
  aria-label={t.home.showPeople}
  aria-activedescendant={indexes.includes(active) && members.at(active) ? `${id}-${active}` : undefined}
  data-testid="member-list"
  style:--line-height="{lineHeight}px"
  bind:this={list}
  bind:clientHeight={height}
  onscroll={(event) => (topLine = Math.floor(event.currentTarget.scrollTop / lineHeight))}
  {onkeydown}
  {onfocus}
>
  <div class="extent" style:--lines={lines}></div>
  <div
    class="line cursor"
    aria-hidden="true"
    tabindex="-1"
    style:--at={lineOf(placed, active)}
    bind:this={cursor}
    onfocus={() => list?.focus({ preventScroll: true })}
  ></div>
  {#each shown as { key, section, line, first, indexes: part } (key)}
    <div role="group" aria-label="{title(section)}, {section.count}" data-testid="member-section" data-key={key}>
      <div class="line heading" aria-hidden="true" style:--at={line}>
        <bdi class="cut">{title(section)}</bdi><span>{section.count.toLocaleString(language.formats)}</span>
      </div>
      {#each part as index (members.at(index)?.id ?? index)}
        {@const member = members.at(index)}
        {#if member}
          <!-- The list has the focus and the keys. -->
          <!-- svelte-ignore a11y_click_events_have_key_events, a11y_interactive_supports_focus -->
          <div
            class="line member"
            role="option"
            id="{id}-{index}"
            aria-selected={index === active}
            aria-posinset={index - first + 1}
            aria-setsize={section.count}
            data-testid="panel-person"
            data-name={member.name}
            data-status={member.status}
            style:--at={line + 1 + index - first}
            onclick={() => open(index)}
            oncontextmenu={(event) => {
              event.preventDefault();
              void open(index);
            }}
          >
            <MemberRow {member} own={member.id === home.account?.id} room={rooms.get(member.id)} />
          </div>
        {:else}
          <div class="line pending" style:--at={line + 1 + index - first}></div>
        {/if}
      {/each}
    </div>
  {/each}
</div>

<style>
  .list {
    position: relative;
    height: 100%;
    overflow: hidden auto;
    overflow-anchor: none;
    overscroll-behavior: contain;
    outline: none;
  }
  .extent {
    height: calc(var(--lines) * var(--line-height) + 12px);
  }
  .line {
    position: absolute;
    inset: calc(var(--at) * var(--line-height)) 10px auto;
    display: flex;
    align-items: center;
    gap: 12px;
    height: var(--line-height);
    padding: 0 10px;
    border-radius: 12px;
  }
  .cursor {
    scroll-margin-top: var(--line-height);
    outline: none;
  }
  .list:focus-visible .cursor {
    outline: 2px solid var(--ember);
    outline-offset: -2px;
  }
  .heading {
    align-items: end;
    gap: 6px;
    padding-bottom: 4px;
    color: var(--ink-soft);
    font-size: 0.8125rem;
  }
  bdi {
    font-weight: 600;
  }
  .member {
    cursor: pointer;
  }
  .member:hover {
    background: color-mix(in srgb, var(--ink) 6%, transparent);
  }
  .pending::before,
  .pending::after {
    content: "";
    width: 2rem;
    height: 2rem;
    border-radius: 1rem;
    background: var(--paper-deep);
  }
  .pending::after {
    width: 45%;
    height: 0.75rem;
  }
</style>
