<script lang="ts">
  import { withoutRoomKeys } from "@hubbub/client";
  import { onMount } from "svelte";
  import Confirm from "../dialogs/Confirm.svelte";
  import { cleanupWords } from "../i18n/cleanup-words";
  import { FormRequest } from "../state/app/form-request.svelte";
  import type { BanScope } from "../state/app/global-dialogs.svelte";
  import { useConnection, useHome, useOptionalRoomPart, usePage, usePeople } from "../state/context";
  import { useAuthority } from "../state/use-authority";
  import Field from "../ui/Field.svelte";
  import FormError from "../ui/FormError.svelte";
  import Segments from "../ui/Segments.svelte";
  import SelectField from "../ui/SelectField.svelte";
  import BanGrants from "./BanGrants.svelte";
  import { Ban, type BanTarget } from "./ban";

  interface Props {
    /** One user, or several accounts without a `room`. */
    users: readonly BanTarget[];
    /** The room in which the user met them. */
    room: string | undefined;
    /** The preselected scope, if the user may choose. */
    preferred: BanScope;
    onbanned?: () => void;
    onclose: () => void;
  }
  /** Bans users from a room or the server, and deletes what they recently did. */
  let { users, room, preferred, onbanned, onclose }: Props = $props();
  const { language, titles, toasts } = usePage();
  const connection = useConnection();
  const home = useHome();
  const people = usePeople();
  const authority = useAuthority();
  const roomInfo = $derived.by(useOptionalRoomPart("roomInfo"));
  const t = $derived(language.t.moderation.ban);
  const words = $derived(cleanupWords(language.locale).ban);
  const person = $derived(users[0]!);
  const several = $derived(users.length > 1);
  const attempt = new FormRequest(() => language.t.account.problem);
  const ban = new Ban();
  const id = $props.id();

  const mayRoom = $derived(authority.mayBanFromRoom(person.id, room));
  const mayServer = $derived(authority.mayBanFromServer(person.id));
  let chosen = $derived(preferred);
  const scope = $derived(mayRoom && mayServer ? chosen : mayServer ? "server" : "room");
  const joined = $derived(room !== undefined && roomInfo?.name === room);
  const persistent = $derived(
    room !== undefined && (home.rooms.get(room)?.lasting !== undefined || (joined && roomInfo?.settings !== undefined)),
  );
  const [title, text] = $derived.by(() => {
    if (several) return [words.title(users.length), words.text];
    const name = people.label(person);
    if (scope === "room") return [t.roomTitle(name, titles.of(room ?? "")), language.t.person.banText];
    return [t.serverTitle(name), (person.account ?? people.of(person.id)?.account) ? t.accountText : t.guestText];
  });

  const maxNames = 20;
  const hours = [0, 1, 6, 12, 24, 72, 168];
  const periods = $derived(
    hours.map((value) => ({
      value,
      label: value ? t.previous(value) : t.keep,
    })),
  );
  let purgeHours = $derived(several ? 24 : 0);
  const mayPurge = $derived(scope === "server" || persistent);
  let links = $state<{ apply: () => Promise<void> }>();
  let hasPin = $state(false);
  let replacePin = $state(false);
  let address = $state(true);
  let reason = $state("");
  /** The members of a private room who lose access with the user who added them. */
  let added = $state.raw<readonly string[]>([]);
  /** The ban succeeded, and a later step failed. */
  let incomplete = $state(false);

  onMount(async () => {
    const phone = connection.client?.phone;
    if (!phone?.available || room === undefined) return;
    const dialIn = await phone.dialIn(room).catch(() => undefined);
    hasPin = dialIn?.host === true && dialIn.pin !== undefined;
  });

  onMount(async () => {
    if (room === undefined || home.rooms.get(room)?.lasting?.enter !== "invited") return;
    const members = await connection.client!.lastingRooms.people(room).catch(() => []);
    added = members
      .filter(({ by, user }) => by?.id === person.id && user.id !== person.id)
      .filter(({ role }) => role !== "banned" && (role !== "host" || home.moderates(room)))
      .map(({ user }) => people.label(user));
  });

  async function submit() {
    const { name } = person;
    const order = {
      users,
      scope,
      room: room === undefined ? undefined : { name: room, joined, persistent },
      purgeMs: mayPurge ? purgeHours * 3_600_000 : 0,
      replacePin,
      address,
      reason: withoutRoomKeys(reason).replace(/\s+/gu, " ").trim(),
    };
    const done = await attempt.run(
      async () => {
        if (!ban.isInEffect) await links?.apply();
        await ban.run(connection.client!, order);
      },
      { not_found: t.gone },
    );
    incomplete = !done && ban.isInEffect;
    if (!done) return;
    toasts.show(several ? words.done(users.length) : t.done(name));
    onbanned?.();
    onclose();
  }
</script>

<Confirm
  {title}
  {text}
  yes={incomplete ? language.t.app.retry : language.t.person.ban}
  disabled={attempt.busy}
  onyes={submit}
  {onclose}
>
  {#if several}
    <p data-testid="ban-names">
      {words.names(
        users.slice(0, maxNames).map((user) => people.label(user)),
        users.length,
      )}
    </p>
  {/if}
  {#if mayRoom && mayServer && !incomplete}
    <Segments
      legend={t.from}
      testid="ban-scope"
      choices={[
        { value: "room", label: t.room },
        { value: "server", label: t.server },
      ]}
      bind:value={chosen}
    />
  {/if}
  {#if scope === "room" && added.length > 0}
    <p role="status" data-testid="ban-added">{t.added(added.length, language.list(added.slice(0, 5)))}</p>
  {/if}
  {#if scope === "server" && !incomplete}
    <Field
      label={words.reason}
      hint={words.reasonHint}
      testid="ban-reason"
      maxlength={200}
      autocomplete="off"
      bind:value={reason}
    />
    <div>
      <label class="check">
        <input type="checkbox" data-testid="ban-address" aria-describedby="{id}-address" bind:checked={address} />
        {t.address}
      </label>
      <p id="{id}-address">{t.addressHint}</p>
    </div>
  {/if}
  {#if mayPurge}
    <SelectField
      label={t.purge}
      hint={purgeHours === 0 ? undefined : scope === "room" ? words.purgeRoom : words.purgeServer}
      testid="ban-purge"
      choices={periods}
      bind:value={purgeHours}
    />
  {/if}
  {#if mayPurge && !incomplete}
    <BanGrants
      bind:this={links}
      users={users.map(({ id: user }) => user)}
      room={scope === "room" ? room : undefined}
      pinOf={hasPin ? room : undefined}
    />
  {/if}
  {#if hasPin}
    <div>
      <label class="check">
        <input type="checkbox" data-testid="ban-replace-pin" aria-describedby="{id}-pin" bind:checked={replacePin} />
        {t.replacePin}
      </label>
      <p id="{id}-pin">{t.replacePinHint}</p>
    </div>
  {/if}
  <FormError text={incomplete && attempt.problem ? t.incomplete(attempt.problem) : attempt.problem} />
</Confirm>

<style>
  p {
    font-size: 0.875rem;
    color: var(--ink-soft);
  }
</style>
