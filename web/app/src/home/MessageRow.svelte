<script lang="ts">
  import type { Conversation } from "@hubbub/client";
  import { summarize } from "../chat/summary";
  import { ringWords } from "../i18n/ring-words";
  import { useConnection, useHome, usePage, usePeople } from "../state/context";
  import { othersIn } from "../text/others";
  import type { MenuAnchor } from "../ui/context-menu";
  import PersonName from "../ui/PersonName.svelte";
  import UnreadBadge from "./UnreadBadge.svelte";
  import AvatarStack from "./AvatarStack.svelte";
  import ListLink from "./ListLink.svelte";

  let { conversation, onmenu }: { conversation: Conversation; onmenu: (at: MenuAnchor) => void } = $props();
  const { language } = usePage();
  const people = usePeople();
  const home = useHome();
  const connection = useConnection();
  const name = $derived(home.nameOf(conversation));
  const others = $derived(othersIn(conversation, home.account?.id ?? "", language.t.home.deletedUser));

  const latest = $derived(
    conversation.latest ? summarize(conversation.latest, home.account?.id ?? "", others, language, people) : "",
  );
</script>

<ListLink
  to={{ kind: "conversation", id: conversation.id }}
  {conversation}
  {onmenu}
  picture={32}
  data-testid="message-row"
  data-name={name}
>
  <span class="who"><AvatarStack people={others} size={32} /></span>
  <span class="name cut">
    {#if conversation.kind === "direct" && others[0]?.id}<PersonName person={others[0]} />{:else}{name}{/if}
  </span>
  {#if conversation.lastAt > 0}<time datetime={new Date(conversation.lastAt).toISOString()}>
      {language.when.lately(conversation.lastAt, Date.now())}
    </time>{/if}
  {#if connection.groupCalls.has(conversation.id)}
    <span class="latest cut" data-testid="latest"><strong>{ringWords(language.locale).running}</strong></span>
  {:else if latest}<span class="latest cut" dir="auto" data-testid="latest">{latest}</span>{/if}
  {#if conversation.unread > 0}<span class="news"><UnreadBadge {conversation} /></span>{/if}
</ListLink>

<style>
  .who {
    grid-row: 1 / span 2;
    display: grid;
    align-items: center;
    min-height: calc(var(--row) + 14px);
  }
  .name,
  time {
    align-self: end;
    line-height: 21px;
  }
  .latest,
  .news {
    align-self: start;
  }
  .latest {
    grid-column: 2;
    font-size: 0.875rem;
    line-height: 1.35;
    color: var(--ink-soft);
  }
  .news {
    display: grid;
    grid-column: 3;
    justify-self: end;
  }
  :global(.unread) .latest {
    color: var(--ink);
  }
  time {
    justify-self: end;
    font-size: 0.8125rem;
    color: var(--ink-soft);
    white-space: nowrap;
  }
</style>
