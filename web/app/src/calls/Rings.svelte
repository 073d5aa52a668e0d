<script lang="ts">
  import { untrack } from "svelte";
  import {
    useCalls,
    useConnection,
    useHome,
    useNavigation,
    useNotifications,
    usePage,
    useRooms,
  } from "../state/context";
  import { Rings } from "../state/room/rings.svelte";
  import { groupChatName } from "./group-chat-name";
  import IncomingRing from "./IncomingRing.svelte";
  import Proposal from "./Proposal.svelte";
  import { alertOf } from "./ring-alert";

  /** Shows and sounds the rings for the user. */
  const page = usePage();
  const home = useHome();
  const notifications = useNotifications();
  const rings = new Rings({
    page,
    connection: useConnection(),
    navigation: useNavigation(),
    calls: useCalls(),
    rooms: useRooms(),
  });
  rings.follow();
  const incoming = $derived(rings.incoming);
  const proposal = $derived(rings.proposal);

  $effect(() => {
    const ring = incoming;
    if (ring) return untrack(() => alertOf(ring, groupChatName(home, ring.conversation), page));
  });
  $effect(() => {
    const ring = rings.received.find(({ id }) => id === notifications.acceptedRing);
    if (ring) untrack(() => void rings.join(ring));
  });
</script>

{#if proposal?.adds}
  {#key proposal.id}
    <Proposal
      from={proposal.from}
      adds={proposal.adds}
      onapprove={() => rings.approve(proposal)}
      ondecline={() => rings.decline(proposal)}
    />
  {/key}
{:else if incoming}
  {#key incoming.id}
    <IncomingRing ring={incoming} onjoin={() => rings.join(incoming)} ondecline={() => rings.decline(incoming)} />
  {/key}
{/if}
