<script lang="ts">
  import type { InviteLinkOptions } from "@hubbub/client";
  import { onMount } from "svelte";
  import RingPeople from "../ringing/RingPeople.svelte";
  import { Ringer } from "../ringing/ringer.svelte";
  import { accessWords } from "../i18n/access-words";
  import { inviteWords } from "../i18n/invite-words";
  import { FormRequest } from "../state/app/form-request.svelte";
  import { useConnection, useHome, useNavigation, useOptionalRoomPart, usePage } from "../state/context";
  import { currentDialogCloser, openRoomSettings, openServerSettings } from "../state/app/global-dialogs.svelte";
  import { copy } from "../ui/copy";
  import Icon from "../ui/Icon.svelte";
  import Popover from "../ui/Popover.svelte";
  import FormError from "../ui/FormError.svelte";
  import DialIn from "./DialIn.svelte";
  import { defaultTtl, revokeIfUnused, roomLink, type RoomLink } from "./invitation";

  interface Props {
    room: string;
    anchor: HTMLElement;
  }
  /** Rings people into the user's room. Copies a room's link, and shows whom it admits and for how long. */
  let { room, anchor }: Props = $props();
  const onclose = currentDialogCloser();
  const { keys, language } = usePage();
  const connection = useConnection();
  const home = useHome();
  const navigation = useNavigation();
  const roomInfo = $derived.by(useOptionalRoomPart("roomInfo"));
  const t = $derived(language.t.house);
  const attempt = new FormRequest(() => language.t.account.problem);
  const id = $props.id();
  const ringer = new Ringer();
  const mayRing = $derived(home.open && navigation.room === room && ringer.isAvailable);

  const hour = 3_600_000;
  const day = 24 * hour;
  const ends = $derived([
    [hour, t.hour],
    [day, t.day],
    [7 * day, t.week],
    [30 * day, t.month],
    [365 * day, t.year],
  ] as const);
  let ttl = $state(defaultTtl);
  let link = $state.raw<RoomLink>();
  let copied = $state(false);
  /** Whether the link may have got further than the clipboard, where the next one replaces it. */
  let shared = false;
  let earlierWorks = $state(false);
  const phone = $derived(connection.client?.phone);
  const locked = $derived(navigation.room === room && roomInfo?.locked === true);
  const key = $derived(navigation.room === room ? roomInfo?.key : keys.of(room));
  const lasting = $derived(home.rooms.get(room)?.lasting);
  const accessText = $derived(accessWords(language.locale));
  const inviteText = $derived(inviteWords(language.locale));
  const offersMembers = $derived(lasting?.enter === "invited" && (lasting.role === "host" || home.moderates(room)));
  /** The address of a private room is of no use to those whom its host wants to invite. */
  const showsLink = $derived(link !== undefined && !(offersMembers && link.offersGuestLink));
  const expires = $derived(link?.audience.for === "anyone" ? link.audience.until : undefined);
  const words = $derived.by(() => {
    if (offersMembers && !showsLink) return accessText.privateRoom;
    if (!link) return attempt.problem ? "" : t.makingLink;
    const { audience: opens, offersGuestLink } = link;
    if (opens.for === "members" && offersGuestLink) return inviteText.forMembers;
    const isUnused = navigation.room !== room && !home.rooms.has(room);
    if (isUnused && opens.for !== "anyone") return accessText.joinToInvite;
    if (opens.for === "members") return t.opensForMembers;
    if (opens.for === "chosen") return offersGuestLink ? accessText.privateRoom : t.opensForChosen;
    if (expires === undefined) return t.opensForAnyone;
    const until = t.opensUntil(language.when.until(expires, Date.now()));
    return lasting ? `${until} ${accessText.readsHistory}` : until;
  });

  onMount(() => {
    // Without an account there are no members to invite, so Invite itself asks for a guest link to a temporary room.
    const asksForGuestLink = !home.open && roomInfo?.settings === undefined;
    void load({ mode: asksForGuestLink ? "reuse" : "existing" }, !offersMembers);
  });

  async function load(options: InviteLinkOptions, copies = true): Promise<void> {
    const { client } = connection;
    if (!client) return;
    copied = false;
    const [earlier, wasShared] = [link, shared];
    await attempt.run(
      async () => {
        const loading = roomLink(client, { room, lasting, key }, options);
        if (copies) copied = await copy(loading.then(({ url }) => url));
        link = await loading;
        shared = link.reused === true || !document.hasFocus();
        const replaced = earlier?.url === link.url ? undefined : earlier?.grant;
        if (replaced === undefined) return;
        const mayRevoke = !wasShared && home.mayManage(room);
        earlierWorks = !(mayRevoke && (await revokeIfUnused(client, room, replaced)));
      },
      { conflict: accessText.tooMany },
    );
    ttl = link?.ttl ?? defaultTtl;
  }

  const share = () => (shared = true);

  async function again() {
    if (link) copied = await copy(link.url);
  }
</script>

<svelte:window
  onblur={share}
  oncopy={share}
  onpaste={share}
  ondragstart={share}
  onclickcapture={({ target }) => target instanceof Element && target.closest("button") && share()}
/>

<Popover {anchor} label={t.inviteTo} testid="invite-card" {onclose}>
  <div class="card">
    {#if mayRing}<RingPeople />{/if}
    <h2>{copied ? language.t.lobby.copied : t.inviteTo}</h2>
    <p role="status" data-testid="invite-words" data-for={link?.audience.for}>
      {words}{#if key !== undefined}{" "}{language.t.encryption.invite}{/if}{#if locked}{" "}{language.t.room
          .butLocked}{/if}
    </p>
    {#if offersMembers}
      <button
        type="button"
        class="button"
        class:primary={!showsLink}
        data-testid="invite-add"
        onclick={() => openRoomSettings(room, "people")}
      >
        {t.room.add}
      </button>
    {/if}
    {#if link && showsLink}
      <div class="link">
        <input
          class="input"
          readonly
          value={link.url}
          aria-label={t.theLink}
          data-testid="invite-link"
          onfocus={(event) => event.currentTarget.select()}
        />
        <button type="button" class="button primary" data-testid="invite-copy" onclick={again}>
          <Icon name={copied ? "check" : "copy"} size={18} />
          {copied ? t.copied : t.copy}
        </button>
      </div>
    {/if}
    {#if expires !== undefined}
      <div class="field">
        <label for="{id}-end">{t.until}</label>
        <div class="link">
          <select
            id="{id}-end"
            class="input"
            data-testid="invite-end"
            disabled={attempt.busy}
            bind:value={ttl}
            onchange={() => load({ ttl })}
          >
            {#each ends as [time, name] (time)}<option value={time}>{name}</option>{/each}
          </select>
          <button
            type="button"
            class="button"
            data-testid="invite-new"
            disabled={attempt.busy}
            onclick={() => load({ ttl, mode: "new" })}
          >
            {inviteText.newLink}
          </button>
        </div>
        {#if earlierWorks}<p role="status" data-testid="invite-earlier">{accessText.earlierLink}</p>{/if}
      </div>
    {:else if link?.offersGuestLink}
      <button type="button" class="button" data-testid="invite-guest" disabled={attempt.busy} onclick={() => load({})}>
        {accessText.guestLink}
      </button>
    {/if}
    <FormError text={attempt.problem} />
    {#if phone?.available && key === undefined && !lasting?.textOnly}<DialIn
        {phone}
        {room}
        link={showsLink ? link?.url : undefined}
      />{/if}
    {#if home.mayManageAccounts}<button
        type="button"
        class="button quiet"
        data-testid="invite-accounts"
        onclick={() => openServerSettings("invitations")}
      >
        {t.inviteForAccount}
      </button>{/if}
  </div>
</Popover>

<style>
  .card {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 12px;
  }
  h2 {
    font-size: 1.1875rem;
  }
  p {
    color: var(--ink-soft);
    line-height: 1.4;
    text-wrap: pretty;
  }
  .link {
    display: flex;
    gap: 8px;
  }
  .link .input {
    flex: 1;
    min-width: 0;
    text-overflow: ellipsis;
  }
  .link .button {
    flex: none;
    padding: 0 14px;
  }
</style>
