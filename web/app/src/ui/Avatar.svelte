<script lang="ts">
  import type { User } from "@hubbub/client";
  import { usePeople } from "../state/context";
  import { initials } from "../text/initials";

  interface Props {
    person: User;
    /** A CSS width. */
    size: string;
    /** Overrides the user's hue, for previews and for pages that are not connected. */
    hue?: number | undefined;
    ringing?: boolean;
    speaking?: boolean;
  }
  /** A user's avatar. */
  let { person, size, hue, ringing = false, speaking = false }: Props = $props();
  const people = usePeople();
  const profile = $derived(people.of(person.id));
</script>

<span
  class="portrait lantern"
  class:ringing
  class:speaking
  style:--hue={hue ?? people.hue(person.id)}
  style:--size={size}
  data-initials={profile?.picture ? "" : initials(people.nameOf(person))}
  aria-hidden="true"
>
  {#if profile?.picture}<img src={profile.picture} alt="" loading="lazy" />{/if}
</span>

<style>
  .portrait {
    position: relative;
    display: grid;
    flex: none;
    place-items: center;
    width: var(--size);
    aspect-ratio: 1;
    border-radius: 50%;
    transition: box-shadow 0.25s;
  }
  .portrait::before {
    content: attr(data-initials);
    font-family: var(--display);
    font-weight: 700;
    font-size: max(min(13px, calc(var(--size) * 0.38)), calc(var(--size) * 0.32));
    letter-spacing: -0.02em;
    line-height: 1;
    white-space: nowrap;
  }
  img {
    position: absolute;
    inset: 0;
    width: 100%;
    height: 100%;
    border-radius: inherit;
    object-fit: cover;
  }
  .speaking {
    box-shadow:
      0 0 0 var(--ring, 2.5px) var(--ember-bright),
      0 0 calc(4 * var(--halo-size, 3px)) var(--halo-size, 3px) var(--halo);
  }
  .ringing::after {
    content: "";
    position: absolute;
    inset: -5px;
    border: 3px solid var(--ember-bright);
    border-radius: 50%;
    animation: ring 3s var(--ease) infinite;
  }
  @keyframes ring {
    0%,
    60%,
    100% {
      opacity: 0.25;
      transform: scale(1);
    }
    20% {
      opacity: 1;
      transform: scale(1.045);
    }
  }
</style>
