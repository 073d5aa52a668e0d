<script lang="ts">
  import { useHome, usePage } from "../state/context";
  import MessageRow from "./MessageRow.svelte";
  import NewMessage from "./NewMessage.svelte";
  import Section from "./Section.svelte";

  const { language } = usePage();
  const home = useHome();
  const t = $derived(language.t.home);
  const conversations = $derived(
    home.conversations.filter(({ kind, last }) => kind === "group" || (kind === "direct" && last > 0)),
  );
  let writing = $state(false);
</script>

<Section
  title={t.messages}
  add={t.newMessage}
  testid="new-message"
  onadd={() => (writing = true)}
  empty={t.noMessages}
  count={conversations.length}
>
  {#each conversations as conversation (conversation.id)}<li><MessageRow {conversation} /></li>{/each}
</Section>

{#if writing}<NewMessage
    title={t.newMessage}
    action={t.start}
    ondone={(people) => home.openConversationWith(people)}
    onclose={() => (writing = false)}
  />{/if}
