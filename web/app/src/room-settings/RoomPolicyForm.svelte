<script lang="ts">
  import type { LastingRoom, RoomAccess } from "@hubbub/client";
  import type { ComponentProps } from "svelte";
  import { changedSettings } from "../captions/changed-settings";
  import RoomCaptionFields from "../captions/RoomCaptionFields.svelte";
  import { useConfirm } from "../state/use-confirm";
  import { FormRequest } from "../state/app/form-request.svelte";
  import { useConnection, useHome, usePage } from "../state/context";
  import { toName } from "../text/display-name";
  import Field from "../ui/Field.svelte";
  import Icon from "../ui/Icon.svelte";
  import FormError from "../ui/FormError.svelte";
  import { Edits, guardUnsaved } from "../state/unsaved.svelte";
  import SaveBar from "../ui/SaveBar.svelte";
  import {
    endingGrants,
    excludes,
    locksOut,
    narrows,
    removeReaders,
    staying,
    type Choice,
    type Entry,
  } from "./narrowing";
  import NarrowingDialog from "./NarrowingDialog.svelte";
  import { shortensRetention } from "./retention";
  import RoomFields, { type RoomPart, type RoomPolicy } from "./RoomFields.svelte";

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
  const removal = new FormRequest(() => language.t.account.problem);
  // svelte-ignore state_referenced_locally -- initial value
  let terms = $state<RoomPolicy>({
    topic: room.topic,
    enter: room.enter,
    speak: room.speak,
    keep: room.keep,
    limit: room.limit,
    quality: room.quality,
    asides: room.asides,
    sounds: room.sounds,
    record: room.record,
    idle: room.idle ?? 0,
    idleRoom: room.idleRoom ?? "",
    category: room.category ?? "",
    textOnly: room.textOnly ?? false,
    announcement: room.announcement ?? false,
    slowMode: room.slowMode ?? 0,
    excludeModerators: room.excludeModerators ?? false,
  });
  // svelte-ignore state_referenced_locally
  let typed = $state(room.title ?? room.name);
  const title = $derived(toName(typed));
  let tried = $state(false);
  // svelte-ignore state_referenced_locally -- the retention that the form started with, or last saved
  let savedKeep = terms.keep;
  // svelte-ignore state_referenced_locally -- the same for who is admitted, which another host may have narrowed since
  let savedEntry = { enter: terms.enter, excludeModerators: terms.excludeModerators };
  // svelte-ignore state_referenced_locally -- the same for the caption settings
  let savedCaptions = { language: room.language ?? "", vocabulary: room.vocabulary ?? "" };
  let captions = $state({ ...savedCaptions });
  let narrowing = $state.raw<ComponentProps<typeof NarrowingDialog>>();
  const edits = new Edits(
    () => [typed, terms, captions],
    (section) => section !== "people" && section !== "readers" && section !== "log",
  );
  guardUnsaved(edits);

  async function onsubmit(event: SubmitEvent) {
    event.preventDefault();
    tried = true;
    if (title === "") return;
    // Another host may have extended the retention since the form was opened: do not revert that.
    if (terms.keep === savedKeep) terms.keep = savedKeep = room.keep;
    const { keep, enter, excludeModerators, ...others } = terms;
    if (shortensRetention(room.keep, keep) && !(await confirmRetention(keep))) return;
    const entry = changedSettings(savedEntry, { enter, excludeModerators });
    const to = { ...room, ...entry };
    const choice = await confirmNarrowing(to);
    if (!choice) return;
    const settings = {
      ...others,
      ...entry,
      ...(narrows(room, to) && { keepGrants: choice.kept }),
      ...(keep !== savedKeep && { keep }),
      title: title === room.name ? "" : title,
    };
    const sentCaptions = { ...captions };
    const change = () =>
      connection.client!.lastingRooms.change(room.name, {
        ...settings,
        ...changedSettings(savedCaptions, sentCaptions),
      });
    if (!(await edits.save(() => attempt.run(change)))) return;
    savedKeep = keep;
    savedEntry = { enter, excludeModerators };
    savedCaptions = sentCaptions;
    if (await attempt.run(() => removeReaders(connection.client!.lastingRooms, room.name, choice.removed)))
      toasts.show(t.saved);
  }

  /** Asks which links to keep and whom to remove, if the change concerns any. Resolves to undefined to cancel. */
  async function confirmNarrowing(to: Entry): Promise<Choice | undefined> {
    const nothing = { kept: [], removed: [] };
    if (!narrows(room, to) && (!excludes(to) || excludes(room))) return nothing;
    let access!: RoomAccess;
    if (!(await attempt.run(async () => (access = await connection.client!.lastingRooms.access(room.name)))))
      return undefined;
    const { people = [], participants = 0 } = home.rooms.get(room.name) ?? {};
    const stay = staying(access, people, room, to).filter(({ user }) => user.id !== home.account?.id);
    const ending = endingGrants(access, room, to);
    const partial = access.total > access.readers.length || participants > people.length;
    const endsLinks = narrows(room, to) && access.grants.some(({ kind }) => kind !== "stream_key");
    const losesAccess = locksOut(access, home.account, room, to);
    if (!endsLinks && !losesAccess && stay.length === 0) return nothing;
    return new Promise<Choice | undefined>(
      (onanswer) => (narrowing = { room, to, ending, stay, partial, losesAccess, onanswer }),
    ).finally(() => (narrowing = undefined));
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

  async function remove() {
    const { name, title = name } = room;
    const words = language.t.confirm.deleteRoom;
    if (!(await confirm({ ...words, title: words.title(title), testid: "remove-room-for-ever" }))) return;
    if (!(await removal.run(() => connection.client!.lastingRooms.remove(name)))) return;
    if (home.view.kind === "room" && home.view.room === name) home.show({ kind: "start" });
    onclose();
    toasts.show(t.removed(title));
  }
</script>

<form {onsubmit} novalidate>
  {#if part === "settings" || title === ""}
    <Field
      label={t.name}
      testid="room-title-field"
      bind:value={typed}
      problem={tried && title === "" ? t.nameMissing : undefined}
      maxlength={64}
      autocomplete="off"
      disabled={readonly}
    />
  {/if}
  <RoomFields bind:terms {part} name={room.name} disabled={readonly} />
  {#if part === "voice"}<RoomCaptionFields bind:settings={captions} hasVocabulary disabled={readonly} />{/if}
  <FormError text={attempt.problem} testid="room-problem" />
  {#if !readonly}<SaveBar form={edits} testid="save-room" />{/if}
</form>
{#if narrowing}<NarrowingDialog {...narrowing} />{/if}

{#if part === "settings" && connection.may("remove_room", room.name)}
  <section>
    <button type="button" class="button quiet" data-testid="remove-room" disabled={removal.busy} onclick={remove}>
      <Icon name="bin" size={18} />
      {t.remove}
    </button>
    <FormError text={removal.problem} />
  </section>
{/if}

<style>
  form {
    display: grid;
    gap: 16px;
  }
  section {
    display: grid;
    gap: 12px;
    margin-top: 20px;
    padding-top: 16px;
    border-top: 1px solid var(--line);
  }
  section > .button {
    justify-self: start;
  }
</style>
