<script lang="ts">
  import { builtinSounds, type BuiltinSoundName } from "../audio/builtin-sounds";
  import { useConfirm } from "../state/use-confirm";
  import { useConnection, useHome, usePage, useRoomPart } from "../state/context";
  import type { Soundboard } from "../state/room/soundboard.svelte";
  import Icon from "../ui/Icon.svelte";
  import Popover from "../ui/Popover.svelte";
  import NewSound from "./NewSound.svelte";

  /** The soundboard's popover, which is open while there is an `anchor`. */
  let { board, anchor = $bindable() }: { board: Soundboard; anchor: HTMLElement | undefined } = $props();
  const { language, preferences } = usePage();
  const connection = useConnection();
  const home = useHome();
  const confirm = useConfirm();
  const roomInfo = $derived.by(useRoomPart("roomInfo"));
  const roster = $derived.by(useRoomPart("roster"));
  const permissions = $derived.by(useRoomPart("permissions"));
  const t = $derived(language.t.sounds);
  let adding = $state(false);
  let editing = $state(false);

  /** Why the user may not play sounds; empty if they may. */
  const deniedReason = $derived.by(() => {
    if (permissions.may("play_sounds")) return "";
    if (permissions.whySilenced) return permissions.whySilenced;
    if (roster.listener) return t.listener;
    return board.allowed === "hosts" ? t.hostsOnly : board.allowed === "members" ? t.membersOnly : "";
  });
  const mayAdd = $derived(
    permissions.may("add_sounds") &&
      home.rooms.get(roomInfo.name)?.lasting !== undefined &&
      connection.client?.files.most !== undefined,
  );
  const mayRemove = (by: string) => permissions.may("moderate_messages") || by === roster.self.user;
  const percent = $derived(Math.round(preferences.soundboard * 100));

  function close() {
    anchor = undefined;
    editing = false;
  }
  function add() {
    close();
    adding = true;
  }
  async function remove(id: string, name: string) {
    // A modal dialog closes popovers: this one reopens afterwards.
    const opener = anchor;
    const words = language.t.confirm.deleteSound;
    close();
    opener?.focus();
    if (await confirm({ ...words, title: words.title(name) })) void board.remove(id);
    anchor = opener;
    editing = true;
  }
</script>

{#if anchor}
  <Popover {anchor} label={t.title} testid="soundboard-popover" onclose={close}>
    {#if deniedReason}
      <p>{deniedReason}</p>
    {:else}
      <ul>
        {#each Object.entries(builtinSounds) as [name, { emoji }] (name)}
          <li>
            <button type="button" data-testid="sound-{name}" disabled={editing} onclick={() => board.play(name)}>
              <span aria-hidden="true">{emoji}</span><i>{t.names[name as BuiltinSoundName]}</i>
            </button>
          </li>
        {/each}
        {#each board.custom as { id, name, emoji, by } (id)}
          <li>
            {#if editing}
              <button
                type="button"
                class="goes"
                data-testid="remove-sound"
                disabled={!mayRemove(by)}
                aria-label={t.remove(name)}
                onclick={() => remove(id, name)}
              >
                <span><Icon name="bin" size={24} /></span><i>{name}</i>
              </button>
            {:else}
              <button
                type="button"
                data-testid="own-sound"
                data-name={name}
                title={name}
                onclick={() => board.play(id)}
              >
                <span aria-hidden="true">{emoji}</span><i>{name}</i>
              </button>
            {/if}
          </li>
        {/each}
      </ul>
    {/if}
    <label>
      <span>
        <Icon name="speaker" size={19} />
        {t.volume} <output>{percent === 0 ? t.off : `${percent} %`}</output>
      </span>
      <input
        type="range"
        min="0"
        max="100"
        step="5"
        value={percent}
        aria-label={t.volume}
        data-testid="soundboard-volume"
        oninput={(event) => (preferences.soundboard = event.currentTarget.valueAsNumber / 100)}
      />
    </label>
    {#if mayAdd && !deniedReason}
      <div class="tools">
        <button type="button" class="button" data-testid="add-sound" onclick={add}>
          <Icon name="plus" size={18} />
          {t.add}
        </button>
        {#if editing || board.custom.some(({ by }) => mayRemove(by))}
          <button
            type="button"
            class="button quiet"
            data-testid="tidy-sounds"
            aria-pressed={editing}
            onclick={() => (editing = !editing)}
          >
            {editing ? t.done : t.tidy}
          </button>
        {/if}
      </div>
    {/if}
  </Popover>
{/if}
{#if adding}<NewSound room={roomInfo.name} onclose={() => (adding = false)} />{/if}

<style>
  ul {
    display: grid;
    grid-template-columns: repeat(4, minmax(0, 1fr));
    gap: 4px;
    max-height: 46dvh;
    margin: -4px;
    padding: 0;
    overflow: auto;
    overscroll-behavior: contain;
    list-style: none;
  }
  li button {
    display: grid;
    align-content: start;
    justify-items: center;
    gap: 4px;
    width: 100%;
    height: 100%;
    min-height: 70px;
    padding: 10px 2px 6px;
    border-radius: 14px;
    font-size: 0.75rem;
    line-height: 1.2;
    font-weight: 600;
    color: var(--ink-soft);
    transition:
      transform 0.1s,
      background-color 0.15s;
  }
  li button:hover:not(:disabled) {
    background: var(--ember-wash);
    color: var(--ink);
  }
  li button:active:not(:disabled) {
    transform: scale(0.92);
  }
  li button:disabled {
    opacity: 0.4;
  }
  li span {
    display: grid;
    place-items: center;
    height: 1.75rem;
    font-size: 1.5rem;
    line-height: 1;
  }
  li .goes:not(:disabled) {
    color: var(--alarm);
  }
  i {
    display: -webkit-box;
    max-width: 100%;
    overflow: hidden;
    font-style: normal;
    overflow-wrap: anywhere;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 2;
    line-clamp: 2;
  }
  p {
    padding: 0 4px 4px;
    color: var(--ink-soft);
    text-wrap: pretty;
  }
  label {
    display: grid;
    gap: 4px;
    margin-top: 12px;
    padding: 12px 4px 0;
    border-top: 1px solid var(--line);
  }
  label span {
    display: flex;
    align-items: center;
    gap: 10px;
    font-weight: 600;
  }
  output {
    margin-left: auto;
    font-variant-numeric: tabular-nums;
    font-weight: 500;
    color: var(--ink-soft);
  }
  input {
    width: 100%;
    height: 28px;
    margin: 0;
    accent-color: var(--ember);
  }
  .tools {
    display: flex;
    flex-wrap: wrap;
    gap: 4px;
    margin-top: 10px;
  }
  .tools .button {
    padding: 0 11px;
    font-size: 0.9375rem;
  }
</style>
