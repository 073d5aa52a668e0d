<script lang="ts">
  import { usePage } from "../state/context";
  import { navigationKeys } from "../ui/navigation-keys";
  import { shortcutFor, type KeyAction } from "../ui/shortcuts";

  const { accountName, language, preferences } = usePage();
  const t = $derived(language.t.shortcuts);
  const actions: readonly KeyAction[] = ["mute", "camera", "screen", "hand", "deafen", "fullscreen", "shortcuts"];
  const room = $derived([
    [[preferences.talkKey.name || t.space], preferences.talkMode === "toggle" ? t.toggle : t.push],
    [["F9"], language.t.aside.shortcut],
    ...actions.map((action) => [shortcutFor(action).keys, t[action]] as const),
    // Outside calls, the same keys open search for signed-in users.
    ...(accountName ? [[shortcutFor("fullscreen").keys, t.search] as const] : []),
    [["Esc"], t.escape],
  ] as const);
  const combinations = navigationKeys();
  const navigation = $derived([
    [combinations.switcher, language.t.sidebar.switcher],
    [combinations.join, language.t.home.joinVoice],
    ...(["step", "unread", "menu"] as const).map(
      (name) => [combinations[name], language.t.sidebar.keys[name]] as const,
    ),
  ] as const);
  const chat = $derived([
    [[t.anyLetter], t.type],
    [["/w"], t.whisper],
    [["Enter"], t.send],
    [["Shift", "Enter"], t.newline],
    ...(accountName ? [[["↑"], t.change] as const] : []),
  ] as const);
</script>

{#snippet sheet(rows: readonly (readonly [readonly string[], string])[])}
  <dl>
    {#each rows as [keys, does] (does)}
      <dt>
        {#each keys as key, i (key)}{#if i > 0}<span aria-hidden="true"> + </span>{/if}<kbd>{key}</kbd>{/each}
      </dt>
      <dd>{does}</dd>
    {/each}
  </dl>
{/snippet}

{@render sheet(room)}
{#if accountName}
  <h3>{language.t.sidebar.keys.title}</h3>
  {@render sheet(navigation)}
{/if}
<h3>{t.inChat}</h3>
{@render sheet(chat)}

<style>
  dl {
    display: grid;
    grid-template-columns: minmax(150px, auto) 1fr;
    gap: 10px 18px;
    align-items: baseline;
    margin: 0;
  }
  @media (max-width: 400px) {
    dl {
      grid-template-columns: auto minmax(0, 1fr);
      column-gap: 12px;
    }
  }
  dt {
    justify-self: start;
    white-space: nowrap;
  }
  dd {
    margin: 0;
  }
  h3 {
    margin: 22px 0 12px;
    padding-top: 18px;
    border-top: 1px solid var(--line);
    font-size: 1.0625rem;
    letter-spacing: -0.01em;
  }
</style>
