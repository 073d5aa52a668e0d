<script lang="ts">
  import type { Snippet } from "svelte";
  import { useConnection, usePage, usePeople } from "../state/context";
  import type { Chat } from "../state/room/chat.svelte";
  import { isWithDeletedUser } from "../text/others";

  interface Props {
    chat: Chat;
    /** Only hosts may post here, and the user is none. */
    hostsOnly?: boolean | undefined;
    children: Snippet;
  }
  /** Shows the composer, or why the user cannot write. The draft is kept. */
  let { chat, hostsOnly = false, children }: Props = $props();
  const page = usePage();
  const people = usePeople();
  const connection = useConnection();
  const t = $derived(page.language.t);
  const until = $derived(connection.userState?.timeoutUntil);
  const paused = $derived(Boolean(connection.home?.pausedAfter) && !connection.may("write"));
  const deleted = $derived(chat.conversation !== undefined && isWithDeletedUser(chat.conversation));
  const blocked = $derived(
    chat.conversation?.kind === "direct"
      ? chat.conversation.people.find(({ id }) => connection.blockFilter.has(id))
      : undefined,
  );
</script>

{#if until || blocked || deleted || hostsOnly || paused}
  <p role="status" data-testid="cannot-write">
    {until
      ? page.describeTimeout(connection.userState)
      : blocked
        ? t.safety.youBlocked(people.label(blocked))
        : deleted
          ? t.home.accountDeleted
          : hostsOnly
            ? t.organize.onlyHostsPost
            : t.account.problem.paused}
    {#if blocked && !until}<button
        type="button"
        class="button"
        onclick={() => page.attempt(connection.client!.ownState.unblock(blocked.id))}
      >
        {t.safety.unblock}
      </button>{/if}
  </p>
{:else}
  {@render children()}
{/if}

<style>
  p {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: center;
    gap: 6px 14px;
    min-height: 54px;
    margin: 6px 14px max(14px, env(safe-area-inset-bottom));
    padding: 6px 16px;
    border-radius: 22px;
    background: var(--paper-deep);
    color: var(--ink-soft);
    text-align: center;
    overflow-wrap: anywhere;
  }
</style>
