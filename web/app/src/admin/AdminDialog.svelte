<script lang="ts">
  import { useHome, usePage } from "../state/context";
  import Modal from "../ui/Modal.svelte";
  import Sections from "../ui/Sections.svelte";
  import AuditLog from "./AuditLog.svelte";
  import LiveRooms from "./LiveRooms.svelte";
  import Overview from "./Overview.svelte";

  /** The owner's view of the running server. */
  let { onclose }: { onclose: () => void } = $props();
  const { language } = usePage();
  const home = useHome();
  const t = $derived(language.t.admin);
  let section = $state<"rooms" | "overview" | "audit">("rooms");

  $effect(() => {
    if (home.account?.role !== "owner") onclose();
  });
</script>

<Modal title={t.title} testid="admin-dialog" wide {onclose}>
  <Sections
    label={t.title}
    testid="admin"
    bind:value={section}
    sections={[
      { value: "rooms", label: t.rooms.title },
      { value: "overview", label: t.overview.title },
      { value: "audit", label: t.audit.title },
    ]}
  >
    {#if section === "rooms"}<LiveRooms />
    {:else if section === "overview"}<Overview />
    {:else}<AuditLog />{/if}
  </Sections>
</Modal>
