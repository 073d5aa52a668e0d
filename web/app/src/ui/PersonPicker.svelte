<script lang="ts">
  import type { User } from "@hubbub/client";
  import { onDestroy, tick } from "svelte";
  import { PersonSearch } from "../state/app/person-search.svelte";
  import { useConnection, usePage, usePeople } from "../state/context";
  import { bestFirst, suggest } from "../text/name-search";
  import Avatar from "./Avatar.svelte";
  import Icon, { type IconName } from "./Icon.svelte";
  import PersonName from "./PersonName.svelte";

  interface Props {
    label: string;
    placeholder: string;
    testid: string;
    /** That of each match. */
    matchTestid: string;
    /** Users who are offered in addition to accounts, also before anything is typed. */
    known?: readonly User[];
    /** The IDs of those who are not offered. */
    excluded: readonly string[];
    /**
     * Picks only collect people for a later step, as in a dialog: Enter takes the first of several matches, and the list
     * keeps its height.
     */
    collects?: boolean;
    /** No account is searched for. */
    onlyKnown?: boolean;
    /** What a pick does, unless it adds the person. */
    action?: { readonly icon: IconName; readonly label: (name: string) => string };
    disabled?: boolean;
    /** The text stays if this resolves to false. */
    onpick: (person: User) => Promise<boolean> | void;
    /** Gets the keys that are pressed in the empty field. */
    onemptykey?: (event: KeyboardEvent) => void;
  }
  /**
   * A search field with the people whom it matches. It takes the focus, and Enter picks the only match. Every picker of
   * people is one of these: `test/pickers.test.ts` fails for another that searches accounts.
   */
  let {
    label,
    placeholder,
    testid,
    matchTestid,
    known = [],
    excluded,
    collects = false,
    onlyKnown = false,
    action,
    disabled = false,
    onpick,
    onemptykey,
  }: Props = $props();
  const { language } = usePage();
  const connection = useConnection();
  const people = usePeople();
  const id = $props.id();
  const search = new PersonSearch(async (text) =>
    onlyKnown ? [] : ((await connection.client?.accounts.find(text)) ?? []),
  );
  onDestroy(() => search.stop());
  let field: HTMLInputElement;
  let list: HTMLElement;

  const matches = $derived.by(() => {
    const all = new Map([...search.found, ...suggest(search.text, known)].map((person) => [person.id, person]));
    const offered = [...all.values()].filter((person) => !excluded.includes(person.id));
    // A guest can take any name.
    const isGuest = (person: User) => Number(people.names.mark(person.id) === "guest");
    const ranked = bestFirst(search.text, offered).sort((a, b) => isGuest(a) - isGuest(b));
    return ranked.slice(0, collects ? 20 : 6);
  });
  const hasResult = $derived(search.text !== "" && search.isSettled);

  // By the tick, a surrounding dialog or page has set its own first focus.
  function takeFocus(input: HTMLElement) {
    void tick().then(() => input.closest("[data-browsing]") ?? input.focus());
  }

  async function pick({ id: user, name }: User) {
    if (disabled) return;
    const { typed } = search;
    field.focus();
    const failed = (await onpick({ id: user, name })) === false;
    if (!failed && search.typed === typed) search.typed = "";
  }

  /** Waits for the accounts, or else an earlier result, or a guest who has taken a member's name, would be picked. */
  async function pickMatch() {
    if (!(await search.settle())) return;
    const [first] = matches;
    if (first && (collects || matches.length === 1)) return pick(first);
    await tick();
    moveFocus(1);
  }

  /** Goes round the field and the matches. */
  function moveFocus(by: -1 | 1) {
    const stops = [field, ...list.querySelectorAll("button")];
    const at = stops.findIndex((stop) => stop === document.activeElement);
    stops.at((at + by) % stops.length)?.focus();
  }

  function onarrow(event: KeyboardEvent) {
    // A held Enter must not go on to pick the match that it has moved to.
    if (event.key === "Enter" && event.repeat) event.preventDefault();
    if (event.altKey || (event.key !== "ArrowDown" && event.key !== "ArrowUp")) return;
    event.preventDefault();
    moveFocus(event.key === "ArrowUp" ? -1 : 1);
  }

  function onkeydown(event: KeyboardEvent) {
    // Safari ends a composition before its Enter key, which only `keyCode` then marks (WebKit bug 165004).
    if (event.isComposing || event.keyCode === 229) return;
    onarrow(event);
    if (event.key === "Enter") event.preventDefault();
    if (event.repeat && event.key === "Enter") return;
    if (search.text === "") onemptykey?.(event);
    else if (event.key === "Enter") void pickMatch();
  }
</script>

<div class="field" class:collects>
  <label for={id}>{label}</label>
  <input
    {id}
    class="input"
    data-testid={testid}
    data-opens-links
    {placeholder}
    autocomplete="off"
    autocapitalize="off"
    spellcheck="false"
    bind:this={field}
    bind:value={search.typed}
    {onkeydown}
    {@attach takeFocus}
  />
  <div class="results">
    <ul bind:this={list} hidden={matches.length === 0}>
      {#each matches as person (person.id)}
        <li>
          <button
            type="button"
            class="line-button"
            data-testid={matchTestid}
            data-name={person.name}
            aria-label={(action?.label ?? language.t.house.room.addName)(people.label(person))}
            {disabled}
            onclick={() => pick(person)}
            onkeydown={onarrow}
          >
            <Avatar {person} size="32px" />
            <span class="cut"><PersonName {person} /></span>
            <Icon name={action?.icon ?? "plus"} size={18} />
          </button>
        </li>
      {/each}
    </ul>
    <p role="status" class:unseen={!hasResult || matches.length > 0}>
      {#if hasResult}{matches.length > 0 ? language.t.people.found(matches.length) : language.t.home.nobodyFound}{/if}
    </p>
  </div>
</div>

<style>
  .field {
    grid-template-columns: minmax(0, 1fr);
  }
  ul {
    padding: 6px;
    border-radius: var(--radius);
    background: var(--paper);
  }
  .collects .results {
    min-height: 160px;
    max-height: 300px;
    overflow: hidden auto;
  }
  button {
    font-weight: 600;
    outline-offset: -3px;
  }
  .cut {
    flex: 1;
  }
  p {
    padding: 6px 0;
    color: var(--ink-soft);
  }
</style>
