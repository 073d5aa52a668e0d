<script lang="ts">
  import BlockedUsers from "./BlockedUsers.svelte";
  import GeneralSettings from "./GeneralSettings.svelte";
  import NotificationSettings from "./NotificationSettings.svelte";
  import { useConnection, useOptionalRoomPart, usePage } from "../state/context";
  import { openSignIn } from "../state/app/global-dialogs.svelte";
  import { withoutRoomKeys } from "@hubbub/client";
  import { toName } from "../text/display-name";
  import Modal from "../ui/Modal.svelte";
  import Sections from "../ui/Sections.svelte";
  import VoiceSettings from "./VoiceSettings.svelte";

  const page = usePage();
  const roster = $derived.by(useOptionalRoomPart("roster"));
  const permissions = $derived.by(useOptionalRoomPart("permissions"));
  const ownActions = $derived.by(useOptionalRoomPart("ownActions"));
  const { dialog, language, preferences } = page;
  const t = $derived(language.t.settings);
  const connection = useConnection();
  const account = $derived(connection.home?.account);
  /** A guest can sign in or sign up, even mid-room. */
  const guest = $derived(connection.home !== undefined && !account && !page.claims);
  let name = $state(preferences.name);
  let section = $state<"voice" | "notifications" | "general" | "blocked">("voice");
  const sections = $derived([
    { value: "voice" as const, label: t.sound },
    ...(account ? [{ value: "notifications" as const, label: language.t.notifications.title }] : []),
    { value: "general" as const, label: t.general },
    ...(connection.blockFilter.users.length || section === "blocked"
      ? [{ value: "blocked" as const, label: language.t.safety.blocked }]
      : []),
  ]);

  function rename() {
    const next = (name = toName(withoutRoomKeys(name)));
    if (next === "") name = preferences.name;
    else if (next !== roster?.self.name) {
      preferences.name = next;
      void ownActions?.rename(next);
    }
  }

  function close() {
    rename();
    dialog.open = null;
  }
</script>

<Modal title={t.title} testid="settings-dialog" onclose={close}>
  <div class="groups">
    {#if !account && (permissions ? permissions.mayRename : !page.claims?.name)}
      <form
        class="field"
        onsubmit={(event) => {
          event.preventDefault();
          close();
        }}
      >
        <label for="settings-name">{t.name}</label>
        <input
          id="settings-name"
          class="input"
          data-testid="settings-name"
          bind:value={name}
          maxlength="64"
          autocomplete="nickname"
        />
      </form>
    {/if}
    {#if guest}
      <p class="guest">
        {language.t.account.guest}
        <button
          type="button"
          class="button"
          data-testid="settings-sign-in"
          onclick={() => {
            close();
            openSignIn();
          }}
        >
          {language.t.account.signInOrUp}
        </button>
      </p>
    {/if}

    <Sections label={t.title} testid="settings" bind:value={section} {sections}>
      {#if section === "voice"}<VoiceSettings />
      {:else if section === "notifications"}<NotificationSettings />
      {:else if section === "blocked"}<BlockedUsers />
      {:else}<GeneralSettings onclose={close} />{/if}
    </Sections>
  </div>
</Modal>

<style>
  .groups {
    display: flex;
    flex-direction: column;
    gap: 14px;
  }
  .guest {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: space-between;
    gap: 8px;
  }
</style>
