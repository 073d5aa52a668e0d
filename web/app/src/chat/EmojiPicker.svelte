<script lang="ts">
  import { usePage } from "../state/context";
  import Popover from "../ui/Popover.svelte";

  interface Props {
    anchor: HTMLElement;
    onpick: (emoji: string) => void;
    onclose: () => void;
  }
  let { anchor, onpick, onclose }: Props = $props();
  const { language, preferences } = usePage();
  const t = $derived(language.t.emoji);

  // Lazy-loaded: the emoji data is as large as the rest of the app.
  const loaded = import("../emoji/emoji");
  let typed = $state("");
  const order = [0, 1, 3, 4, 6, 5, 7, 8, 9] as const;

  function pick(emoji: string) {
    preferences.emoji = [emoji, ...preferences.emoji.filter((other) => other !== emoji)].slice(0, 16);
    onpick(emoji);
    onclose();
  }

  function onkeydown(event: KeyboardEvent & { currentTarget: HTMLElement }) {
    const buttons = [...event.currentTarget.querySelectorAll<HTMLButtonElement>(".grid button")];
    const at = buttons.indexOf(document.activeElement as HTMLButtonElement);
    if (event.key === "Enter" && at < 0 && !event.isComposing) {
      event.preventDefault();
      buttons[0]?.click();
      return;
    }
    // The column count depends on the layout.
    const top = buttons[at]?.offsetTop;
    const row = at < 0 ? 1 : Math.max(1, buttons.filter((button) => button.offsetTop === top).length);
    const step = { ArrowDown: row, ArrowUp: -row, ArrowRight: 1, ArrowLeft: -1 }[event.key];
    if (step === undefined || (at < 0 && event.key !== "ArrowDown")) return;
    event.preventDefault();
    if (at < 0) buttons[0]?.focus();
    else if (at + step < 0) event.currentTarget.querySelector("input")?.focus();
    else buttons[at + step]?.focus();
  }
</script>

{#snippet one(emoji: string, name: string)}
  <button
    type="button"
    tabindex="-1"
    title={name}
    aria-label={name}
    data-testid="emoji"
    data-emoji={emoji}
    onclick={() => pick(emoji)}
  >
    {emoji}
  </button>
{/snippet}

<Popover {anchor} label={t.title} testid="emoji-picker" {onclose}>
  <!-- Arrow keys move the focus within the grid. -->
  <!-- svelte-ignore a11y_no_static_element_interactions -->
  <div class="picker" {onkeydown}>
    <input
      class="input"
      type="search"
      data-testid="emoji-search"
      bind:value={typed}
      placeholder={t.search}
      aria-label={t.search}
      autocomplete="off"
    />
    {#await loaded then { all, search }}
      {@const names = (word: { en: readonly string[]; zh: readonly string[] }) =>
        (language.locale === "en" ? word.en : word.zh)[0]!}
      <div class="list">
        {#if typed.trim() !== ""}
          {@const found = search(typed).slice(0, 120)}
          <div class="grid">
            {#each found as emoji (emoji.emoji)}{@render one(emoji.emoji, names(emoji))}{/each}
          </div>
          {#if found.length === 0}<p role="status">{t.nothing}</p>{/if}
        {:else}
          {#if preferences.emoji.length > 0}
            <h3>{t.recent}</h3>
            <div class="grid">
              {#each preferences.emoji as emoji (emoji)}{@render one(emoji, emoji)}{/each}
            </div>
          {/if}
          {#each order as group (group)}
            <section>
              <h3>{t.groups[group]}</h3>
              <div class="grid">
                {#each all.filter((emoji) => emoji.group === group) as emoji (emoji.emoji)}{@render one(
                    emoji.emoji,
                    names(emoji),
                  )}{/each}
              </div>
            </section>
          {/each}
        {/if}
      </div>
    {/await}
  </div>
</Popover>

<style>
  .picker {
    display: grid;
    gap: 10px;
  }
  .input {
    min-height: 42px;
  }
  .list {
    height: min(320px, 50dvh);
    margin: 0 -8px -8px;
    padding: 0 8px;
    overflow: hidden auto;
    overscroll-behavior: contain;
  }
  section {
    /* Skip rendering off-screen emoji. */
    content-visibility: auto;
    contain-intrinsic-size: auto 700px;
  }
  h3 {
    padding: 8px 0 4px;
    font-family: var(--text);
    font-size: 0.8125rem;
    font-weight: 600;
    letter-spacing: 0;
    color: var(--ink-soft);
  }
  .grid {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(36px, 1fr));
  }
  button {
    display: grid;
    place-items: center;
    height: 36px;
    border-radius: 10px;
    font-size: 1.375rem;
    line-height: 1;
  }
  button:hover,
  button:focus-visible {
    background: var(--ember-wash);
  }
  p {
    padding: 24px 0;
    text-align: center;
    color: var(--ink-soft);
  }
</style>
