<script lang="ts">
  import type { Link } from "@hubbub/client";
  import { onMount } from "svelte";
  import { titleOfGrant } from "../grants/grant-text";
  import GrantRow from "../room-settings/GrantRow.svelte";
  import { useConfirm } from "../state/use-confirm";
  import { useConnection, useHome, usePage, usePeople } from "../state/context";
  import { copy } from "../ui/copy";
  import FormError from "../ui/FormError.svelte";
  import Row from "../ui/Row.svelte";
  import { FormRequest } from "../state/app/form-request.svelte";
  import { shareableLink } from "../text/shareable-link";
  import CreatedLink from "./CreatedLink.svelte";

  /** Creates and lists invitation links. */
  const { language, titles, toasts } = usePage();
  const connection = useConnection();
  const confirm = useConfirm();
  const home = useHome();
  const people = usePeople();
  const t = $derived(language.t.house);
  const attempt = new FormRequest(() => language.t.account.problem);

  const hour = 3_600_000;
  const day = 24 * hour;
  const ends = $derived([
    [hour, t.hour],
    [day, t.day],
    [7 * day, t.week],
    [30 * day, t.month],
    [365 * day, t.year],
    [0, t.forEver],
  ] as const);
  const counts = [1, 5, 25, 0];
  let uses = $state(0);
  let ttl = $state(7 * day);
  let rooms = $state<string[]>([]);
  let heading = $state<HTMLElement>();
  let made = $state("");
  let links = $state.raw<readonly Link[]>();
  /** The invite-only rooms that an invitation can unlock. */
  const closed = $derived(
    [...home.rooms.values()].flatMap(({ lasting }) => (lasting?.enter === "invited" ? [lasting.name] : [])),
  );

  const read = async () => void (links = await connection.client!.accounts.links());
  onMount(() => attempt.run(read));

  function onsubmit(event: SubmitEvent) {
    event.preventDefault();
    void attempt.run(async () => {
      const { address } = await connection.client!.accounts.makeLink({
        kind: "invite",
        copyable: true,
        ...(uses > 0 && { uses }),
        ...(ttl > 0 && { ttl }),
        ...(rooms.length > 0 && { rooms }),
      });
      made = shareableLink(address, connection.home);
      await read();
    });
  }

  async function end(link: Link) {
    const words = language.t.confirm.revokeLink;
    if (!(await confirm({ ...words, text: words.text(titleOf(link)) }))) return;
    await attempt.run(async () => (links = await connection.client!.accounts.removeLink(link.id)));
    heading?.focus({ preventScroll: true });
  }

  async function restore({ id }: Link) {
    await attempt.run(() => connection.client!.lastingRooms.adopt(undefined, [id]).then(read));
    heading?.focus({ preventScroll: true }); // the button that had the focus is gone
  }

  function titleOf({ kind, user, grant }: Link): string {
    const name = user === undefined ? undefined : people.of(user)?.name;
    return grant ? titleOfGrant(grant, language) : kind === "reset" && name ? t.resetFor(name) : t.kind[kind];
  }

  function subtitleOf({ createdAt, expires }: Link): string {
    const end = expires === undefined ? t.noEnd : t.ends(language.when.until(expires, Date.now()));
    return `${t.madeAt(language.when.ago(createdAt, Date.now()))} · ${end}`;
  }

  function notesOf({ uses: left, expires, rooms: opens }: Link): string[] {
    return [
      expires === undefined ? t.noEnd : "",
      left === undefined ? "" : t.left(left),
      language.list(opens.map((room) => titles.of(room))),
    ].filter(Boolean);
  }
</script>

{#snippet buttons(link: Link, label: string)}
  {#if link.link}
    {@const address = shareableLink(link.link, connection.home)}
    <button
      type="button"
      class="button quiet"
      data-testid="copy-link"
      aria-label="{t.copy}: {label}"
      onclick={async () => ((await copy(address)) ? toasts.show(t.copied) : (made = address))}
    >
      {t.copy}
    </button>
  {/if}
  <button
    type="button"
    class="button quiet"
    data-testid="end-link"
    aria-label={t.endLink(label)}
    disabled={attempt.busy}
    onclick={() => end(link)}
  >
    {t.end}
  </button>
{/snippet}

<form {onsubmit}>
  <div>
    <h3>{t.invite}</h3>
    <p>{t.inviteText}</p>
  </div>
  <div class="choices">
    <div class="field">
      <label for="link-uses">{t.uses}</label>
      <select id="link-uses" class="input" data-testid="link-uses" bind:value={uses}>
        {#each counts as count (count)}<option value={count}>
            {count === 0 ? t.anyNumber : t.usesOf(count)}
          </option>{/each}
      </select>
    </div>
    <div class="field">
      <label for="link-end">{t.until}</label>
      <select id="link-end" class="input" data-testid="link-end" bind:value={ttl}>
        {#each ends as [time, words] (time)}<option value={time}>{words}</option>{/each}
      </select>
    </div>
  </div>
  {#if closed.length > 0}
    <fieldset>
      <legend class="label">{t.rooms}</legend>
      {#each closed as room (room)}
        <label>
          <input type="checkbox" value={room} bind:group={rooms} data-testid="link-room" />
          <span>{titles.of(room)}</span>
        </label>
      {/each}
    </fieldset>
  {/if}
  <button class="button primary" type="submit" data-testid="make-link" disabled={attempt.busy}>{t.makeLink}</button>
  {#if made}<CreatedLink address={made} text={t.made} />{/if}
  <FormError text={attempt.problem} />
</form>

<section>
  <h3 tabindex="-1" bind:this={heading}>{t.links}</h3>
  {#if links}
    <ul>
      {#each links as link (link.id)}
        {@const { grant, kind } = link}
        {#if grant}
          {@const creator = grant.by === undefined ? undefined : people.of(grant.by)}
          <GrantRow
            {grant}
            creator={creator && people.label(creator)}
            notes={notesOf(link)}
            busy={attempt.busy}
            onrestore={() => restore(link)}
            data-testid="open-link"
            data-kind={kind}
          >
            {#snippet actions(label)}{@render buttons(link, label)}{/snippet}
          </GrantRow>
        {:else}
          <Row title={titleOf(link)} line={subtitleOf(link)} data-testid="open-link" data-kind={kind}>
            {#snippet tools()}{@render buttons(link, titleOf(link))}{/snippet}
          </Row>
        {/if}
      {:else}
        <li class="none">{t.noLinks}</li>
      {/each}
    </ul>
  {/if}
</section>

<style>
  form {
    display: grid;
    gap: 16px;
  }
  h3 {
    font-size: 1.125rem;
  }
  p,
  .none {
    color: var(--ink-soft);
  }
  .choices {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(180px, 1fr));
    gap: 12px;
  }
  fieldset {
    display: flex;
    flex-wrap: wrap;
    gap: 4px 18px;
    min-width: 0;
    margin: 0;
    padding: 0;
    border: 0;
  }
  fieldset label {
    display: flex;
    align-items: center;
    gap: 10px;
    min-height: 40px;
    overflow-wrap: anywhere;
    cursor: pointer;
  }
  fieldset input {
    flex: none;
    width: 20px;
    height: 20px;
    margin: 0;
    accent-color: var(--ember);
  }
  section {
    display: grid;
    gap: 4px;
    margin-top: 24px;
    padding-top: 20px;
    border-top: 1px solid var(--line);
  }
</style>
