<script lang="ts">
  import type { Account } from "@hubbub/client";
  import type { Component } from "svelte";
  import Accounts from "../account/Accounts.svelte";
  import ActiveTimeouts from "../account/ActiveTimeouts.svelte";
  import Bots from "../account/Bots.svelte";
  import Groups from "../account/Groups.svelte";
  import Invitations from "../account/Invitations.svelte";
  import ServerBans from "../account/ServerBans.svelte";
  import ServerSettings from "../account/ServerSettings.svelte";
  import AuditLog from "../admin/AuditLog.svelte";
  import { healthText } from "../admin/health-text";
  import HealthCheck from "../admin/HealthCheck.svelte";
  import LiveRooms from "../admin/LiveRooms.svelte";
  import Overview from "../admin/Overview.svelte";
  import EmojiSettings from "../emoji/EmojiSettings.svelte";
  import ReportQueue from "../moderation/ReportQueue.svelte";
  import { useConnection, useHome, usePage } from "../state/context";
  import CaptionStrip from "../captions/CaptionStrip.svelte";
  import SectionPage, { type Section } from "../ui/SectionPage.svelte";

  /** Server administration. A room's host has only the reports. */
  const { language, toasts } = usePage();
  const connection = useConnection();
  const home = useHome();
  const t = $derived(language.t);
  const moderator = $derived(home.mayManageAccounts);
  const owner = $derived(connection.may("manage_server"));
  const reviewer = $derived(connection.may("review_reports") || home.reviewedRooms.length > 0);
  let suspected = $state.raw<readonly string[]>([]);
  let waiting = $state.raw<readonly Account[]>([]);

  $effect(() => {
    if (!moderator) return;
    void home.waitingAccounts;
    connection.client?.accounts.waiting().then(
      (found) => ([waiting, suspected] = [found.accounts, found.suspected ?? []]),
      () => {},
    );
  });

  type Entry = Section & { readonly view?: Component };
  /** A section is for moderators, unless it sets `shown`. */
  const group = (name: string, entries: Entry[]) =>
    entries.map((entry) => ({ group: name, shown: moderator, ...entry }));
  const sections = $derived([
    ...group(t.house.server, [
      {
        id: "overview",
        label: t.admin.overview.title,
        testid: "admin-overview",
        view: Overview,
        shown: owner,
        wide: true,
      },
      { id: "server", label: t.settings.general, testid: "house-server", shown: owner },
      { id: "rooms", label: t.admin.rooms.title, testid: "admin-rooms", view: LiveRooms, shown: owner, wide: true },
      {
        id: "health",
        label: healthText(language.locale).title,
        testid: "admin-health",
        view: HealthCheck,
        shown: owner,
      },
      { id: "emoji", label: t.customEmoji.title, testid: "house-emoji", view: EmojiSettings },
    ]),
    ...group(t.pages.people, [
      { id: "people", label: t.house.people, testid: "house-people", count: waiting.length },
      { id: "invitations", label: t.house.invitations, testid: "house-invitations", view: Invitations },
      { id: "groups", label: t.groups.title, testid: "house-groups", view: Groups },
      { id: "bots", label: t.bots.title, testid: "house-bots", view: Bots },
    ]),
    ...group(t.pages.moderation, [
      {
        id: "reports",
        label: t.moderation.queue.title,
        testid: "house-reports",
        view: ReportQueue,
        shown: reviewer,
        count: home.reports.open,
      },
      { id: "timeouts", label: t.pages.timeouts, testid: "house-timeouts", view: ActiveTimeouts },
      { id: "bans", label: t.pages.bans, testid: "house-bans", view: ServerBans },
      { id: "audit", label: t.admin.audit.title, testid: "admin-audit", view: AuditLog, shown: owner, wide: true },
    ]),
  ]);
</script>

<SectionPage title={t.house.sections} testid="server-page" {sections} initial="people">
  {#snippet children(section)}
    {#if section?.view}<section.view />
    {:else if section?.id === "people"}
      <Accounts
        {owner}
        {waiting}
        {suspected}
        ondecided={(person) => (waiting = waiting.filter(({ id }) => id !== person.id))}
      />
    {:else if section?.id === "server"}<ServerSettings again onnamed={() => toasts.show(t.account.saved)} />{/if}
  {/snippet}
  {#snippet captions()}<CaptionStrip />{/snippet}
</SectionPage>
