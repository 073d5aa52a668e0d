<script lang="ts">
  import CaptionSettings from "../captions/CaptionSettings.svelte";
  import NotificationSettings from "../dialogs/NotificationSettings.svelte";
  import ShortcutList from "../dialogs/ShortcutList.svelte";
  import VoiceSettings from "../dialogs/VoiceSettings.svelte";
  import { closePage, openSignIn } from "../state/app/global-dialogs.svelte";
  import { useConnection, useOptionalRoomPart, usePage } from "../state/context";
  import FormError from "../ui/FormError.svelte";
  import CaptionStrip from "../captions/CaptionStrip.svelte";
  import SectionPage, { type Section } from "../ui/SectionPage.svelte";
  import type * as AccountParts from "./account-chunk";
  import AppearanceSettings from "./AppearanceSettings.svelte";
  import GuestProfile from "./GuestProfile.svelte";
  import JoinedRoomSettings from "./JoinedRoomSettings.svelte";
  import PrivacySettings from "./PrivacySettings.svelte";

  /** The user's own settings. `failed` means that `parts` could not be downloaded. */
  let { parts, failed }: { parts: typeof AccountParts | undefined; failed: boolean } = $props();
  const page = usePage();
  const connection = useConnection();
  const permissions = $derived.by(useOptionalRoomPart("permissions"));
  const t = $derived(page.language.t);
  const account = $derived(connection.home?.account);
  /** A guest can sign in or sign up, even mid-room. */
  const guest = $derived(connection.home !== undefined && !account && !page.claims);

  const sections = $derived.by((): Section[] => {
    const signedIn = account !== undefined;
    const mayRename = permissions ? permissions.may("rename") : !page.claims?.name;
    const hosts = permissions?.mayModerate === true;
    const own = (["profile", "security", "devices", "data"] as const).map((id) => ({
      id,
      label: t.account.own[id],
      testid: `account-${id}`,
      group: t.pages.account,
      shown: signedIn || (id === "profile" && mayRename),
    }));
    const app = [
      { id: "voice", label: t.settings.sound, wide: true },
      { id: "captions", label: t.captions.title },
      { id: "notifications", label: t.notifications.title, shown: signedIn },
      { id: "appearance", label: t.settings.look },
      { id: "keybinds", label: t.shortcuts.title },
      { id: "privacy", label: t.encryption.privacy },
      { id: "room", label: t.settings.room, shown: hosts },
    ].map((section) => ({ ...section, testid: `settings-${section.id}`, group: t.pages.app }));
    return [...own, ...app];
  });
</script>

{#snippet footer()}
  <div class="footer">
    {#if account}
      <p>{t.account.own.signedInAs(account.login ?? "")}</p>
      {#if parts}<parts.SignOut />{/if}
    {:else}
      <p>{t.account.guest}</p>
      <button type="button" class="button" data-testid="settings-sign-in" onclick={() => (closePage(), openSignIn())}>
        {t.account.signInOrUp}
      </button>
    {/if}
  </div>
{/snippet}

<SectionPage
  title={t.settings.title}
  testid="settings-dialog"
  {sections}
  initial="voice"
  {...(account || guest) && { footer }}
>
  {#snippet children(section)}
    {#if section?.id === "voice"}
      <VoiceSettings />
    {:else if section?.id === "captions"}<CaptionSettings />
    {:else if section?.id === "notifications"}<NotificationSettings />
    {:else if section?.id === "appearance"}<AppearanceSettings />
    {:else if section?.id === "keybinds"}<ShortcutList />
    {:else if section?.id === "privacy"}<PrivacySettings />
    {:else if section?.id === "room"}<JoinedRoomSettings />
    {:else if section && !account}<GuestProfile />
    {:else if section && parts}<parts.AccountSections section={section.id} />
    {:else if failed}<FormError text={t.app.loadFailed} />{/if}
  {/snippet}
  {#snippet captions()}<CaptionStrip />{/snippet}
</SectionPage>

<style>
  .footer {
    display: grid;
    justify-items: start;
    gap: 8px;
  }
  p {
    font-size: 0.875rem;
    color: var(--ink-soft);
    overflow-wrap: anywhere;
  }
</style>
