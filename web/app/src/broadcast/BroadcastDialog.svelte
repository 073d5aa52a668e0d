<script lang="ts">
  import type { BroadcastSettings, NewStreamKey } from "@hubbub/client";
  import { untrack } from "svelte";
  import { FormRequest } from "../state/app/form-request.svelte";
  import { useConnection, usePage, useRoomPart } from "../state/context";
  import Field from "../ui/Field.svelte";
  import FormError from "../ui/FormError.svelte";
  import Modal from "../ui/Modal.svelte";
  import CopyField from "./CopyField.svelte";

  /** A host's controls for the public listen link and the stream keys. */
  let { onclose }: { onclose: () => void } = $props();
  const { language } = usePage();
  const connection = useConnection();
  const roomInfo = $derived.by(useRoomPart("roomInfo"));
  const roster = $derived.by(useRoomPart("roster"));
  const capture = $derived.by(useRoomPart("capture"));
  const t = $derived(language.t.broadcast);
  const attempt = new FormRequest(() => language.t.account.problem);
  const id = $props.id();

  const broadcasts = $derived(connection.client?.broadcasts);
  const isPublic = $derived(capture.broadcast?.public === true);
  let settings = $state.raw<BroadcastSettings>();
  let created = $state.raw<NewStreamKey>();
  let name = $state("");

  // Another host may switch the link too.
  $effect(() => {
    void isPublic;
    untrack(() => void run((api) => api.settings(roomInfo.name)));
  });

  async function run(request: (api: NonNullable<typeof broadcasts>) => Promise<BroadcastSettings>) {
    const api = broadcasts;
    if (api) await attempt.run(async () => (settings = await request(api)), { conflict: t.keys.tooMany });
  }

  async function switchLink({ currentTarget: input }: { currentTarget: HTMLInputElement }) {
    await run((api) => api.setListenLink(roomInfo.name, input.checked));
    input.checked = settings?.listenToken !== undefined;
  }

  function createKey(event: SubmitEvent) {
    event.preventDefault();
    void run(async (api) => {
      created = await api.createStreamKey(roomInfo.name, name.trim() || t.keys.defaultName);
      name = "";
      return api.settings(roomInfo.name);
    });
  }

  function reveal(group: HTMLElement) {
    group.querySelector("input")?.focus();
    group.scrollIntoView({ block: "nearest" });
  }

  async function revoke(key: string) {
    await run((api) => api.revokeStreamKey(roomInfo.name, key));
    document.getElementById(`${id}-keys`)?.focus(); // the button is gone
  }
</script>

<Modal title={t.title} testid="broadcast-dialog" {onclose}>
  <div class="parts">
    {#if settings && broadcasts}
      <section>
        <label class="check">
          <input
            type="checkbox"
            role="switch"
            data-testid="listen-link-switch"
            aria-describedby="{id}-link"
            checked={settings.listenToken !== undefined}
            onchange={switchLink}
          />
          {t.link.title}
        </label>
        <p id="{id}-link" class="hint">{t.link.hint}</p>
        {#if settings.listenToken}
          <CopyField
            label={t.link.audio}
            value={broadcasts.url("listen", roomInfo.name, settings.listenToken)}
            testid="listen-link"
          />
          <CopyField
            label={t.link.whep}
            value={broadcasts.url("whep", roomInfo.name, settings.listenToken)}
            testid="whep-link"
          />
        {/if}
      </section>
      <section>
        <h3 id="{id}-keys" tabindex="-1">{t.keys.title}</h3>
        <p class="hint">{t.keys.hint}</p>
        {#each settings.streamKeys as key (key.id)}
          <div class="key" data-testid="stream-key">
            <strong class="cut">{key.name}</strong>
            {#if roster.people.some(({ user }) => user === key.user)}<span class="streaming">
                {t.keys.streaming}
              </span>{/if}
            <button
              type="button"
              class="button"
              data-testid="revoke-stream-key"
              aria-label={t.keys.revokeOf(key.name)}
              onclick={() => revoke(key.id)}
            >
              {t.keys.revoke}
            </button>
          </div>
          {#if created?.key.id === key.id}
            <div class="created" role="group" aria-labelledby="{id}-steps" {@attach reveal}>
              <p id="{id}-steps">{t.obs.steps}</p>
              <CopyField label={t.obs.server} value={broadcasts.url("whip", roomInfo.name)} testid="whip-url" />
              <CopyField label={t.obs.token} value={created.token} testid="stream-token" />
            </div>
          {/if}
        {/each}
        <form onsubmit={createKey}>
          <Field
            label={t.keys.name}
            placeholder={t.keys.defaultName}
            maxlength={64}
            autocomplete="off"
            testid="stream-name"
            bind:value={name}
          />
          <button type="submit" class="button primary" data-testid="create-stream-key">{t.keys.create}</button>
        </form>
      </section>
      {#if !connection.client?.roomList?.rooms.get(roomInfo.name)?.lasting}<p class="hint">{t.ephemeral}</p>{/if}
    {/if}
    <FormError text={attempt.problem} />
  </div>
</Modal>

<style>
  .parts,
  section,
  .created {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 10px;
  }
  .parts {
    gap: 22px;
  }
  h3,
  .check {
    font-size: 1rem;
    font-weight: 700;
  }
  .hint {
    color: var(--ink-soft);
    font-size: 0.875rem;
  }
  .key {
    display: flex;
    align-items: center;
    gap: 10px;
  }
  .key button {
    margin-left: auto;
  }
  .streaming {
    color: var(--alarm);
    font-size: 0.875rem;
    font-weight: 600;
    white-space: nowrap;
  }
  .created {
    padding: 14px 16px;
    border-radius: var(--radius);
    background: var(--moss-wash);
  }
  form {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    align-items: end;
    gap: 8px;
  }
</style>
