<script lang="ts">
  import type { AccessGrant } from "@hubbub/client";
  import type { Snippet } from "svelte";
  import { accessWords } from "../i18n/access-words";
  import { usePage } from "../state/context";
  import Icon from "../ui/Icon.svelte";
  import Row from "../ui/Row.svelte";
  import { describeGrant, titleOfGrant } from "../grants/grant-text";

  interface Props {
    grant: AccessGrant;
    creator: string | undefined;
    /** Added to the description. */
    notes?: readonly string[];
    busy: boolean;
    /** Undefined if the user may not restore it. */
    onrestore: (() => unknown) | undefined;
    /** The other buttons. It gets a label that identifies the grant. */
    actions: Snippet<[label: string]>;
    /** Test attributes. */
    [data: `data-${string}`]: string;
  }
  /** A list row for an invite, link, key or PIN. */
  let { grant, creator, notes = [], busy, onrestore, actions, ...data }: Props = $props();
  const { language } = usePage();
  const t = $derived(accessWords(language.locale));
  const { restore } = $derived(language.t.house.room);
  const icons = {
    invitation: "invite",
    sign_up_link: "link",
    listen_link: "broadcast",
    stream_key: "key",
    pin: "phone",
  } as const;
  const title = $derived(titleOfGrant(grant, language));
  const line = $derived([describeGrant(grant, language, creator), ...notes].join(" · "));
</script>

<Row
  {title}
  badge={grant.suspended ? t.suspended : grant.paused ? t.paused : undefined}
  line={grant.suspended ? `${line} · ${t.suspendedHint}` : line}
  {...data}
>
  {#snippet mark()}<span class="mark"><Icon name={icons[grant.kind]} /></span>{/snippet}
  {#snippet tools()}
    {#if grant.suspended && onrestore}
      <button
        type="button"
        class="button quiet"
        data-testid="adopt-grant"
        aria-label="{restore}: {title}, {line}"
        disabled={busy}
        onclick={onrestore}
      >
        {restore}
      </button>
    {/if}
    {@render actions(`${title}, ${line}`)}
  {/snippet}
</Row>

<style>
  .mark {
    display: grid;
    flex: none;
    place-items: center;
    width: 36px;
    color: var(--ember);
  }
</style>
