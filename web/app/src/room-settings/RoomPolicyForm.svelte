<script lang="ts">
  import type { LastingRoom, RoomAccess, User } from "@hubbub/client";
  import type { ComponentProps } from "svelte";
  import RoomCaptionFields from "../captions/RoomCaptionFields.svelte";
  import { accessWords } from "../i18n/access-words";
  import { useConfirm } from "../state/use-confirm";
  import { FormRequest } from "../state/app/form-request.svelte";
  import { useConnection, useHome, usePage } from "../state/context";
  import { toName } from "../text/display-name";
  import Field from "../ui/Field.svelte";
  import FormError from "../ui/FormError.svelte";
  import { guardUnsaved, SharedEdits } from "../state/unsaved.svelte";
  import SaveBar from "../ui/SaveBar.svelte";
  import { appRoomSettings } from "../grants/announce";
  import DeleteRoom from "./DeleteRoom.svelte";
  import {
    endingGrants,
    excludes,
    keepReaders,
    locksOut,
    losesRights,
    narrows,
    readAccess,
    removeReaders,
    staying,
    type Choice,
    type Entry,
  } from "./narrowing";
  import NarrowingDialog from "./NarrowingDialog.svelte";
  import { shortensRetention } from "./retention";
  import RoomFields, { type RoomPart } from "./RoomFields.svelte";

  let {
    room,
    part,
    readonly = false,
    onclose,
  }: { room: LastingRoom; part: RoomPart; readonly?: boolean; onclose: () => void } = $props();
  const { language, toasts } = usePage();
  const connection = useConnection();
  const home = useHome();
  const confirm = useConfirm();
  const t = $derived(language.t.house.room);
  const attempt = new FormRequest(() => language.t.account.problem);
  /** A save overrides it, because the room list follows later. */
  let saved = $derived(room);
  const edits = new SharedEdits(
    () => ({
      title: saved.title ?? saved.name,
      topic: saved.topic,
      enter: saved.enter,
      speak: saved.speak,
      keep: saved.keep,
      limit: saved.limit,
      quality: saved.quality,
      asides: saved.asides,
      sounds: saved.sounds,
      record: saved.record,
      idle: saved.idle ?? 0,
      idleRoom: saved.idleRoom ?? "",
      category: saved.category ?? "",
      textOnly: saved.textOnly ?? false,
      announcement: saved.announcement ?? false,
      slowMode: saved.slowMode ?? 0,
      excludeModerators: saved.excludeModerators ?? false,
      language: saved.language ?? "",
      vocabulary: saved.vocabulary ?? "",
    }),
    (section) => section !== "people" && section !== "readers" && section !== "log",
  );
  guardUnsaved(edits);
  const title = $derived(toName(edits.values.title));
  const maxListed = 200;
  let tried = $state(false);
  let narrowing = $state.raw<ComponentProps<typeof NarrowingDialog>>();

  async function onsubmit(event: SubmitEvent) {
    event.preventDefault();
    tried = true;
    if (title === "") return;
    const [from, { changes }] = [saved, edits];
    const to = { ...from, ...changes };
    if (shortensRetention(from.keep, to.keep) && !(await confirmRetention(to.keep))) return;
    if (from.enter === "invited" && to.enter !== "invited" && !(await confirm(accessWords(language.locale).open)))
      return;
    const choice = await confirmNarrowing(from, to);
    if (!choice) return;
    let refused: User[] = [];
    const change = async () => {
      const { lastingRooms } = connection.client!;
      const adopted = choice.kept.filter(({ adopt }) => adopt).map(({ id }) => id);
      if (adopted.length > 0) await lastingRooms.adopt(from.name, adopted);
      refused = await keepReaders(lastingRooms, from, choice.added);
      const changesReaders = to.enter !== from.enter || excludes(to) !== excludes(from);
      saved = await lastingRooms.change(from.name, {
        ...changes,
        ...(changesReaders && appRoomSettings),
        ...("title" in changes && { title: title === from.name ? "" : title }),
        ...(narrows(from, to) && { keepGrants: choice.kept.map(({ id }) => id) }),
      });
    };
    if (!(await edits.save(() => attempt.run(change)))) return;
    const remaining = await removeReaders(connection.client!.lastingRooms, from.name, choice);
    const { notRemoved, notKept } = accessWords(language.locale);
    if (remaining.length > 0) attempt.problem = notRemoved(remaining.map(({ name }) => name));
    else if (refused.length > 0) attempt.problem = notKept(refused.map(({ name }) => name));
    else toasts.show(t.saved);
  }

  /** Asks which links to keep and whom to remove, if the change concerns any. Resolves to undefined to cancel. */
  async function confirmNarrowing(from: LastingRoom, to: Entry): Promise<Choice | undefined> {
    const nothing = { kept: [], removed: [], added: [] };
    if (!narrows(from, to) && (!excludes(to) || excludes(from))) return nothing;
    let access!: RoomAccess;
    if (!(await attempt.run(async () => (access = await readAccess(connection.client!.lastingRooms, room.name)))))
      return undefined;
    const stay = staying(access, from, to).filter(({ user }) => user.id !== home.account?.id);
    const ending = endingGrants(access, home.account, from, to);
    const partial = stay.length > maxListed;
    const { incomplete = false } = access;
    const endsLinks = access.grants.some(
      (grant) => (narrows(from, to) && grant.kind !== "stream_key") || losesRights(access, grant.by, to),
    );
    const losesAccess = locksOut(access, home.account, room, to);
    const known = [...(access.participants ?? []), ...access.readers.map(({ user }) => user)];
    const before = to.enter === "invited" ? new Set(known.map(({ id }) => id)) : undefined;
    if (!endsLinks && !losesAccess && !incomplete && stay.length === 0) return { ...nothing, before };
    const choice = await new Promise<Choice | undefined>(
      (onanswer) =>
        (narrowing = {
          room: from,
          to,
          ending,
          stay: stay.slice(0, maxListed),
          guests: access.guests ?? [],
          partial,
          incomplete,
          losesAccess,
          onanswer,
        }),
    ).finally(() => (narrowing = undefined));
    return choice && { ...choice, before };
  }

  function confirmRetention(days: number): Promise<boolean> {
    const { disableRetention: disable, shortenRetention: shorten } = language.t.confirm;
    const name = room.title ?? room.name;
    return confirm(
      days === 0
        ? { ...disable, title: disable.title(name) }
        : { ...shorten, title: shorten.title(name), text: shorten.text(days) },
    );
  }
</script>

<form {onsubmit} novalidate>
  {#if part === "settings" || title === ""}
    <Field
      label={t.name}
      testid="room-title-field"
      bind:value={edits.values.title}
      problem={tried && title === "" ? t.nameMissing : undefined}
      maxlength={64}
      autocomplete="off"
      disabled={readonly}
    />
  {/if}
  <RoomFields terms={edits.values} {part} name={room.name} disabled={readonly} />
  {#if part === "voice"}<RoomCaptionFields settings={edits.values} hasVocabulary disabled={readonly} />{/if}
  <FormError text={attempt.problem} testid="room-problem" />
  {#if !readonly}<SaveBar form={edits} testid="save-room" />{/if}
</form>
{#if narrowing}<NarrowingDialog {...narrowing} />{/if}

{#if part === "settings" && connection.may("remove_room", room.name)}
  <DeleteRoom {room} ondeleted={onclose} />
{/if}

<style>
  form {
    display: grid;
    gap: 16px;
  }
</style>
