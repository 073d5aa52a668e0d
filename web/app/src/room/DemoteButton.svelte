<script lang="ts">
  import type { Participant } from "@hubbub/client";
  import { usePage, usePeople, useRoomPart } from "../state/context";
  import { useAuthority } from "../state/use-authority";
  import Icon from "../ui/Icon.svelte";

  /** A host's tile button that moves a speaker to the audience. */
  let { person }: { person: Participant } = $props();
  const { language } = usePage();
  const users = usePeople();
  const roomInfo = $derived.by(useRoomPart("roomInfo"));
  const roster = $derived.by(useRoomPart("roster"));
  const hostActions = $derived.by(useRoomPart("hostActions"));
  const authority = useAuthority();
  const label = $derived(language.t.hall.takeDown(users.label(person)));
</script>

{#if person.role === "speaker" && person.id !== roster.self.id && authority.may("moderate", person.user, roomInfo.name)}
  <button
    type="button"
    data-testid="take-down"
    title={label}
    aria-label={label}
    onclick={() => hostActions.moderate(person.id, "role", "listener")}
  >
    <Icon name="step-down" size={17} />
  </button>
{/if}

<style>
  button {
    position: absolute;
    top: -4px;
    right: -4px;
    display: grid;
    place-items: center;
    width: 30px;
    height: 30px;
    border-radius: 999px;
    background: var(--surface);
    color: var(--ink-soft);
    box-shadow: 0 1px 4px var(--shade);
  }
  /* With hover, show it only on the hovered tile. */
  @media (hover: hover) {
    :global(li:not(:hover, :focus-within)) > button {
      opacity: 0;
    }
  }
  button:hover {
    background: var(--ink);
    color: var(--paper);
  }
</style>
