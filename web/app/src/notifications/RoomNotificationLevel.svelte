<script lang="ts">
  import { useConnection, useHome, usePage } from "../state/context";
  import Icon from "../ui/Icon.svelte";
  import Popover from "../ui/Popover.svelte";
  import Segments from "../ui/Segments.svelte";

  let { room }: { room: string } = $props();
  /** A room's notification level. */
  const page = usePage();
  const home = useHome();
  const connection = useConnection();
  const t = $derived(page.language.t.home);
  const conversation = $derived(home.ofRoom(room));
  let anchor = $state<HTMLElement | null>(null);
</script>

{#if conversation}
  <button
    type="button"
    class="icon-button"
    data-testid="room-notify"
    title={t.notify}
    aria-label={t.notify}
    aria-haspopup="dialog"
    onclick={(event) => (anchor = event.currentTarget)}
  >
    <Icon name={conversation.notify === "nothing" ? "bell-off" : "bell"} />
  </button>
  {#if anchor}
    <Popover {anchor} label={t.notify} testid="room-notify-choice" onclose={() => (anchor = null)}>
      <Segments
        legend={t.notify}
        testid="notify"
        bind:value={
          () => conversation.notify,
          (notify) => void page.attempt(connection.client!.conversations.change(conversation.id, { notify }))
        }
        choices={[
          { value: "all", label: t.notifyAll },
          { value: "mentions", label: t.notifyMentions },
          { value: "nothing", label: t.notifyNothing },
        ]}
      />
    </Popover>
  {/if}
{/if}
