<script lang="ts">
  import { generateRoomKey } from "@hubbub/client";
  import { untrack } from "svelte";
  import { FormRequest } from "../state/app/form-request.svelte";
  import { useConnection, useHome, usePage } from "../state/context";
  import { isSameRoom, suggestRoomName, toRoomName } from "../text/room-name";
  import { toName } from "../text/display-name";
  import EncryptionSwitch from "../ui/EncryptionSwitch.svelte";
  import Field from "../ui/Field.svelte";
  import Modal from "../ui/Modal.svelte";
  import FormError from "../ui/FormError.svelte";
  import { appRoomSettings } from "../grants/announce";
  import { accessIn, createNamed, isDuplicate } from "./new-room";
  import RoomFields, { defaultPolicy, type RoomPolicy } from "./RoomFields.svelte";

  let { category = "", onclose }: { category?: string | undefined; onclose: () => void } = $props();
  const { keys, language } = usePage();
  const connection = useConnection();
  const home = useHome();
  const t = $derived(language.t.house.room);
  const attempt = new FormRequest(() => language.t.account.problem);
  let typed = $state("");
  // svelte-ignore state_referenced_locally -- initial value
  let terms = $state<RoomPolicy>({ ...defaultPolicy, category });
  // An encrypted room is ephemeral, so it needs no permission to create rooms.
  const onlyEncrypted = !home.mayCreateRooms;
  let encrypted = $state(onlyEncrypted);
  let tried = $state(false);
  let form: HTMLFormElement;
  const title = $derived(toName(typed));
  const rooms = $derived([...home.rooms.values()]);
  // An encrypted room has no title, so its name cannot get a suffix.
  const taken = $derived(
    encrypted ? rooms.some(({ name }) => isSameRoom(name, toRoomName(title))) : isDuplicate(rooms, title, terms),
  );
  const problem = $derived(title === "" ? t.nameMissing : taken ? t.nameTaken : undefined);

  const chosenCategory = $derived(terms.category);
  $effect(() => {
    const category = chosenCategory;
    untrack(() => (terms.enter = accessIn(rooms, category, terms.enter)));
  });

  async function onsubmit(event: SubmitEvent) {
    event.preventDefault();
    tried = true;
    if (problem) return form.querySelector("input")?.focus();
    if (encrypted) {
      // It is not stored: it comes into being when someone joins with the key.
      const name = toRoomName(title) || suggestRoomName();
      keys.set(name, generateRoomKey());
      return show(name);
    }
    await attempt.run(create, { conflict: t.nameTaken, forbidden: t.nameTaken });
  }

  async function create() {
    const { lastingRooms } = connection.client!;
    const name = await createNamed(rooms, title, (name) =>
      lastingRooms.make(name, { ...terms, ...appRoomSettings, protectCreator: true, ...(title !== name && { title }) }),
    );
    keys.markUnencrypted(name);
    show(name);
  }

  function show(name: string) {
    home.show({ kind: "room", room: name });
    onclose();
  }
</script>

<Modal title={t.newTitle} testid="new-room-dialog" {onclose}>
  <form {onsubmit} bind:this={form} novalidate>
    {#if !encrypted}<p>{t.newText}</p>{/if}
    <Field
      label={t.name}
      testid="new-room-name"
      data-opens-links
      bind:value={typed}
      placeholder={t.namePlaceholder}
      problem={tried ? problem : undefined}
      maxlength={64}
      autocomplete="off"
      required
    />
    {#if !encrypted}<RoomFields bind:terms part="new" />{/if}
    {#if !connection.home?.noEncryptedRooms}<EncryptionSwitch bind:checked={encrypted} disabled={onlyEncrypted} />{/if}
    <FormError text={attempt.problem} testid="new-room-problem" />
    <div class="form-actions">
      <button class="button primary" type="submit" data-testid="make-room" disabled={attempt.busy}>
        {attempt.busy ? t.making : t.make}
      </button>
    </div>
  </form>
</Modal>

<style>
  form {
    display: grid;
    gap: 16px;
  }
  p {
    margin-top: -8px;
    color: var(--ink-soft);
  }
  .button {
    min-height: 50px;
  }
</style>
