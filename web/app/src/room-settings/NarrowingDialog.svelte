<script lang="ts">
  import type { LastingRoom, RoomReader } from "@hubbub/client";
  import Confirm from "../dialogs/Confirm.svelte";
  import { accessWords } from "../i18n/access-words";
  import { useHome, usePage, usePeople } from "../state/context";
  import { describeReader } from "../grants/grant-text";
  import GrantChoices from "../grants/GrantChoices.svelte";
  import { excludes, narrows, needsRole, type Choice, type EndingGrant, type Entry } from "./narrowing";

  interface Props {
    room: LastingRoom;
    to: Entry;
    ending: readonly EndingGrant[];
    stay: readonly RoomReader[];
    /** The IDs of the guests in the room, who are removed unless the host keeps them. */
    guests: readonly string[];
    /** The room has more readers than are listed here. */
    partial: boolean;
    /** The server could not find out everybody who is connected. */
    incomplete: boolean;
    /** The change keeps the user out too. */
    losesAccess: boolean;
    /** Gets no choice if the user cancels. */
    onanswer: (choice?: Choice) => void;
  }
  /** Says which links end and who stays when a room admits fewer people, and lets the host change both. */
  let { room, to, ending, stay, guests, partial, incomplete, losesAccess, onanswer }: Props = $props();
  const { language, titles } = usePage();
  const home = useHome();
  const people = usePeople();
  const t = $derived(accessWords(language.locale));
  let kept = $state<string[]>([]);
  // svelte-ignore state_referenced_locally
  let removed = $state.raw(stay.filter((reader) => needsRole(reader) && guests.includes(reader.user.id)));

  function confirm() {
    const added = stay.filter((reader) => needsRole(reader) && !removed.includes(reader));
    onanswer({ kept: ending.filter(({ id }) => kept.includes(id)), removed, added });
  }

  /** Judges by the ranks after the change, which is when the removal happens. */
  function isRemovable({ reason, rank, protected: isProtected }: RoomReader): boolean {
    const manages = !excludes(to) || room.role === "host" || home.account?.role === "owner";
    const hasRank = rank === "owner" || (rank === "moderator" && !excludes(to));
    return manages && !hasRank && !isProtected && (reason === "role" || reason === "present");
  }
</script>

<Confirm
  title={t.narrowTitle(titles.of(room.name))}
  text={narrows(room, to) ? t.narrowText : t.excludeText}
  yes={language.t.house.room.save}
  onyes={confirm}
  onclose={() => onanswer()}
>
  {#if narrows(room, to) && excludes(to)}<small>{t.excludeText}</small>{/if}
  {#if losesAccess}<strong role="alert" data-testid="locks-out">{t.locksOut}</strong>{/if}
  {#if incomplete}<strong role="alert" data-testid="access-incomplete">{t.incomplete}</strong>{/if}
  <GrantChoices grants={ending} room={room.name} bind:chosen={kept} />
  {#if stay.length > 0}
    <fieldset>
      <legend class="label">{t.stay}</legend>
      <small>{t.stayHint} {partial ? t.stayPartial : ""}</small>
      {#each stay as reader (reader.user.id)}
        <label class="check">
          <input
            type="checkbox"
            data-testid="keep-reader"
            disabled={!isRemovable(reader)}
            bind:checked={
              () => !removed.includes(reader),
              (stays) => (removed = stays ? removed.filter((other) => other !== reader) : [...removed, reader])
            }
          />
          <span>{people.label(reader.user)}<small>{describeReader(reader, language)}</small></span>
        </label>
      {/each}
    </fieldset>
  {/if}
</Confirm>

<style>
  fieldset {
    display: grid;
    gap: 6px;
    min-width: 0;
    margin: 0;
    padding: 0;
    border: 0;
    overflow-wrap: anywhere;
  }
  small {
    display: block;
    font-size: 0.875rem;
    font-weight: 400;
    color: var(--ink-soft);
  }
</style>
