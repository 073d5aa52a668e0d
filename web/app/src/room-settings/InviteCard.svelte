<script lang="ts">
  import { onMount } from "svelte";
  import { accessWords } from "../i18n/access-words";
  import { FormRequest } from "../state/app/form-request.svelte";
  import { useConnection, useHome, useNavigation, useOptionalRoomPart, usePage } from "../state/context";
  import { currentDialogCloser, openRoomSettings, openServerSettings } from "../state/app/global-dialogs.svelte";
  import { copy } from "../ui/copy";
  import Icon from "../ui/Icon.svelte";
  import Popover from "../ui/Popover.svelte";
  import FormError from "../ui/FormError.svelte";
  import DialIn from "./DialIn.svelte";
  import { createRoomLink, type RoomLink } from "./invitation";

  interface Props {
    room: string;
    anchor: HTMLElement;
  }
  /** Creates and copies a room link, and shows whom it admits and for how long. */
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

  const hour = 3_600_000;
  const day = 24 * hour;
  const ends = $derived([
    [hour, t.hour],
    [day, t.day],
    [7 * day, t.week],
    [30 * day, t.month],
    [365 * day, t.year],
  ] as const);
  let ttl = $state(7 * day);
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
  /** A link to a private room is made only on request. */
  // svelte-ignore state_referenced_locally -- initial value
  let offersMembers = $state(lasting?.enter === "invited" && (lasting.role === "host" || home.moderates(room)));
  const words = $derived.by(() => {
    if (offersMembers) return accessText.privateRoom;
    if (!link) return attempt.problem ? "" : t.makingLink;
    const { audience: opens } = link;
    const isUnused = navigation.room !== room && !home.rooms.has(room);
    if (isUnused && opens.for !== "anyone") return accessText.joinToInvite;
    if (opens.for === "members") return t.opensForMembers;
    if (opens.for === "chosen") return t.opensForChosen;
    if (opens.until === undefined) return t.opensForAnyone;
    const until = t.opensUntil(language.when.until(opens.until, Date.now()));
    return lasting ? `${until} ${accessText.readsHistory}` : until;
  });

  onMount(() => void (offersMembers || make()));

  async function make() {
    const { client } = connection;
    if (!client) return;
    copied = offersMembers = false;
    const [earlier, unshared] = [link, !shared];
    await attempt.run(
      async () => {
        const making = createRoomLink(room, client, lasting, ttl, key);
        copied = await copy(making.then(({ url: address }) => address));
        link = await making;
        const replaced = unshared && home.mayManage(room) ? earlier?.grant : undefined;
        shared = !document.hasFocus();
        const isUnused = async () =>
          (await client.lastingRooms.access(room)).grants.some((grant) => grant.id === replaced && grant.uses === 0);
        if (replaced && (await isUnused())) await client.lastingRooms.revoke(room, { grants: [replaced] });
        else earlierWorks = earlier !== undefined;
      },
      { conflict: accessText.tooMany },
    );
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
    <h2>{copied ? language.t.lobby.copied : t.inviteTo}</h2>
    <p role="status" data-testid="invite-words" data-for={link?.audience.for}>
      {words}{#if key !== undefined}{" "}{language.t.encryption.invite}{/if}{#if locked}{" "}{language.t.room
          .butLocked}{/if}
    </p>
    {#if offersMembers}
      <button
        type="button"
        class="button primary"
        data-testid="invite-add"
        onclick={() => openRoomSettings(room, "people")}
      >
        {t.room.add}
      </button>
      <button type="button" class="button" data-testid="invite-guest" onclick={make}>{accessText.guestLink}</button>
    {:else if link}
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
      {#if link.audience.for === "anyone" && link.audience.until !== undefined}
        <div class="field">
          <label for="{id}-end">{t.until}</label>
          <select
            id="{id}-end"
            class="input"
            data-testid="invite-end"
            disabled={attempt.busy}
            bind:value={ttl}
            onchange={make}
          >
            {#each ends as [time, name] (time)}<option value={time}>{name}</option>{/each}
          </select>
          {#if earlierWorks}<p role="status" data-testid="invite-earlier">{accessText.earlierLink}</p>{/if}
        </div>
      {/if}
    {/if}
    <FormError text={attempt.problem} />
    {#if phone?.available && key === undefined && !lasting?.textOnly}<DialIn {phone} {room} link={link?.url} />{/if}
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
