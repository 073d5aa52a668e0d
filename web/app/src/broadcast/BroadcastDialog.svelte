<script lang="ts">
  import type { BroadcastSettings, NewStreamKey, User } from "@hubbub/client";
  import { untrack } from "svelte";
  import { FormRequest } from "../state/app/form-request.svelte";
  import { useConnection, usePage, usePeople, useRoomPart } from "../state/context";
  import { useAuthority } from "../state/use-authority";
  import { useConfirm } from "../state/use-confirm";
  import Field from "../ui/Field.svelte";
  import FormError from "../ui/FormError.svelte";
  import Modal from "../ui/Modal.svelte";
  import CopyField from "./CopyField.svelte";
  import { embedCode } from "./embed-code";
  import StreamHealth from "./StreamHealth.svelte";
  import { listenWords } from "./words";
  import PersonName from "../ui/PersonName.svelte";

  /** A host's controls for the public listen link, the named listeners and the stream keys, and the streams' health. */
  let { onclose }: { onclose: () => void } = $props();
  const { language, titles } = usePage();
  const people = usePeople();
  const authority = useAuthority();
  const confirm = useConfirm();
  const connection = useConnection();
  const roomInfo = $derived.by(useRoomPart("roomInfo"));
  const roster = $derived.by(useRoomPart("roster"));
  const capture = $derived.by(useRoomPart("capture"));
  const t = $derived(language.t.broadcast);
  const words = $derived(listenWords(language.locale));
  const attempt = new FormRequest(() => language.t.account.problem);
  const mayCreate = $derived(connection.may("broadcast", roomInfo.name));
  const id = $props.id();

  const broadcasts = $derived(connection.client?.broadcasts);
  const isPublic = $derived(capture.broadcast?.public === true);
  const showsSpeakers = $derived(capture.broadcast?.showSpeakers === true);
  let settings = $state.raw<BroadcastSettings>();
  let created = $state.raw<NewStreamKey>();
  let name = $state("");

  // Another host may switch the link too.
  $effect(() => {
    void [isPublic, showsSpeakers];
    untrack(() => void run((api) => api.settings(roomInfo.name)));
  });

  // Listeners come and go, streams change, and nothing reports that a key was suspended.
  const refreshMs = 3_000;
  $effect(() => {
    const timer = setInterval(async () => {
      const before = settings;
      const now = await broadcasts?.settings(roomInfo.name).catch(() => undefined);
      if (now && settings === before && !attempt.busy) settings = now;
    }, refreshMs);
    return () => clearInterval(timer);
  });

  async function run(request: (api: NonNullable<typeof broadcasts>) => Promise<BroadcastSettings>) {
    const api = broadcasts;
    if (api) await attempt.run(async () => (settings = await request(api)), { conflict: t.keys.tooMany });
  }

  async function switchLink({ currentTarget: input }: { currentTarget: HTMLInputElement }) {
    await run((api) => api.setListenLink(roomInfo.name, input.checked));
    input.checked = settings?.listenToken !== undefined;
  }

  async function switchPause({ currentTarget: input }: { currentTarget: HTMLInputElement }) {
    await run((api) => api.pauseListenLink(roomInfo.name, input.checked));
    input.checked = settings?.listenPaused === true;
  }

  async function switchSpeakers({ currentTarget: input }: { currentTarget: HTMLInputElement }) {
    await run((api) => api.showSpeakers(roomInfo.name, input.checked));
    input.checked = settings?.showSpeakers === true;
  }

  function createKey(event: SubmitEvent) {
    event.preventDefault();
    void run(async (api) => {
      created = await api.createStreamKey(roomInfo.name, name.trim() || t.keys.defaultName);
      name = "";
      return api.settings(roomInfo.name);
    });
  }

  async function removeListener({ id: user, name }: User, ban: boolean) {
    const { moderation, person } = language.t;
    const title = moderation.ban.roomTitle(name, titles.of(roomInfo.name));
    if (ban && !(await confirm({ title, text: person.banText, yes: person.ban }))) return;
    await run(async (api) => {
      await api.removeListener(roomInfo.name, user, ban);
      return api.settings(roomInfo.name);
    });
    (document.getElementById(`${id}-listeners`) ?? document.getElementById(`${id}-keys`))?.focus(); // the button is gone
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
      {#if settings.unsaved}<FormError text={words.unsaved} />{/if}
      {#if settings.streams?.length}
        <section>
          <h3>{words.health.title}</h3>
          {#each settings.streams as stream (stream.user)}<StreamHealth {stream} />{/each}
        </section>
      {/if}
      <section>
        <label class="check">
          <input
            type="checkbox"
            role="switch"
            data-testid="listen-link-switch"
            aria-describedby="{id}-link"
            checked={settings.listenToken !== undefined}
            disabled={!mayCreate && settings.listenToken === undefined}
            onchange={switchLink}
          />
          {t.link.title}
        </label>
        <p id="{id}-link" class="hint">{t.link.hint}</p>
        {#if settings.listenSuspended}
          <p class="hint" data-testid="link-suspended">{t.linkSuspended}</p>
          <button type="button" class="button" onclick={() => run((api) => api.setListenLink(roomInfo.name, true))}>
            {t.replaceLink}
          </button>
        {:else if settings.listenToken}
          {@const link = broadcasts.url("listen", roomInfo.name, settings.listenToken)}
          <label class="check">
            <input
              type="checkbox"
              role="switch"
              data-testid="pause-link-switch"
              aria-describedby="{id}-pause"
              checked={settings.listenPaused === true}
              onchange={switchPause}
            />
            {words.pause.title}
          </label>
          <p id="{id}-pause" class="hint">{words.pause.hint}</p>
          <CopyField label={words.page} value={link} testid="listen-link" />
          <a class="open" href={link} target="_blank" rel="noreferrer">{words.open}</a>
          <CopyField label={words.embed} value={embedCode(link, titles.of(roomInfo.name))} testid="listen-embed" />
          <CopyField
            label={t.link.whep}
            value={broadcasts.url("whep", roomInfo.name, settings.listenToken)}
            testid="whep-link"
          />
          <label class="check">
            <input
              type="checkbox"
              role="switch"
              data-testid="show-speakers-switch"
              aria-describedby="{id}-speakers"
              checked={settings.showSpeakers === true}
              onchange={switchSpeakers}
            />
            {words.speakers.title}
          </label>
          <p id="{id}-speakers" class="hint">{words.speakers.hint}</p>
        {/if}
      </section>
      {#if settings.listeners?.length}
        <section>
          <h3 id="{id}-listeners" tabindex="-1">{t.listeners.title}</h3>
          <p class="hint">{t.listeners.hint}</p>
          {#each settings.listeners as { user } (user.id)}
            <div class="key" data-testid="broadcast-listener">
              <strong class="cut"><PersonName person={user} /></strong>
              {#if authority.may("moderate", user.id, roomInfo.name)}
                <button
                  type="button"
                  class="button"
                  data-testid="remove-listener"
                  aria-label={t.listeners.removeName(people.label(user))}
                  onclick={() => removeListener(user, false)}
                >
                  {t.listeners.remove}
                </button>
                {#if user.id !== roster.self.user}
                  <button
                    type="button"
                    class="button"
                    aria-label={t.listeners.banName(people.label(user))}
                    onclick={() => removeListener(user, true)}
                  >
                    {language.t.person.ban}
                  </button>
                {/if}
              {/if}
            </div>
          {/each}
        </section>
      {/if}
      <section>
        <h3 id="{id}-keys" tabindex="-1">{t.keys.title}</h3>
        <p class="hint">{t.keys.hint}</p>
        {#each settings.streamKeys as key (key.id)}
          <div class="key" data-testid="stream-key">
            <strong class="cut">{key.name}</strong>
            {#if key.suspended}<span class="badge">{t.suspended}</span>
            {:else if roster.people.some(({ user }) => user === key.user)}<span class="streaming">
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
          {#if key.suspended}<p class="hint">{t.keySuspended}</p>{/if}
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
          <button type="submit" class="button primary" data-testid="create-stream-key" disabled={!mayCreate}>
            {t.keys.create}
          </button>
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
  .open {
    justify-self: start;
    font-size: 0.875rem;
  }
  .key {
    display: flex;
    align-items: center;
    gap: 10px;
  }
  .key button:first-of-type {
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
