<script lang="ts">
  import type { Account, Accounts } from "@hubbub/client";
  import { useConfirm } from "../state/use-confirm";
  import { useConnection, usePage, usePeople } from "../state/context";
  import { useAuthority } from "../state/use-authority";
  import Icon from "../ui/Icon.svelte";
  import Avatar from "../ui/Avatar.svelte";
  import FormError from "../ui/FormError.svelte";
  import Row from "../ui/Row.svelte";
  import { FormRequest } from "../state/app/form-request.svelte";
  import { cleanupWords } from "../i18n/cleanup-words";
  import { accessWords } from "../i18n/access-words";
  import ConfirmWithLinks from "../moderation/ConfirmWithLinks.svelte";
  import { describeBan } from "../moderation/describe-ban";
  import { inviteCode } from "../text/invite-code";
  import { shareableLink } from "../text/shareable-link";
  import { dataWords } from "../i18n/data-words";
  import CreatedLink from "./CreatedLink.svelte";
  import DataRequest from "./DataRequest.svelte";

  interface Props {
    person: Account;
    /** Whether the viewer is an owner. */
    owner: boolean;
    self: boolean;
    online: boolean;
    selected?: boolean;
    /** Gives the row a checkbox. `range`: with the Shift key. */
    onselect?: (range: boolean) => void;
    onchanged: (person: Account) => void;
    onremoved: () => void;
  }
  let { person, owner, self, online, selected = false, onselect, onchanged, onremoved }: Props = $props();
  const { language } = usePage();
  const people = usePeople();
  const connection = useConnection();
  const confirm = useConfirm();
  const t = $derived(language.t.house);
  const attempt = new FormRequest(() => language.t.account.problem);
  const id = $props.id();
  let withLinks = $state<ConfirmWithLinks>();
  let open = $state(false);
  let link = $state("");
  let request = $state<"export" | "remove">();
  const data = $derived(dataWords(language.locale));

  const disabled = $derived(person.state === "disabled");
  const authority = useAuthority();
  const manageable = $derived(authority.mayManage(person));
  const { ban: banWords, members, reset: resetWords } = $derived(cleanupWords(language.locale));
  const joined = $derived(members.joined(language.when.ago(person.createdAt, Date.now())));
  const invite = $derived(person.invite && members.invite(inviteCode(person.invite.id)));
  const presence = $derived((online && !disabled) || self ? t.online : person.seenAt ? lastSeen(person.seenAt) : "");
  const line = $derived([person.login, joined, invite, presence].filter(Boolean).join(" · "));
  const ban = $derived(disabled ? person.ban : undefined);
  const note = $derived(ban && describeBan(ban, language, (user) => people.label(user)));
  const badge = $derived.by(() => {
    if (disabled) return ban ? banWords.badge : t.closed;
    return person.role && person.role !== "member" ? t.role[person.role] : undefined;
  });

  const change = (what: Parameters<Accounts["changePerson"]>[1]) =>
    attempt.run(async () => onchanged(await connection.client!.accounts.changePerson(person.id, what)), {
      conflict: language.t.account.problem.lastOwner,
    });
  async function disable() {
    const words = language.t.confirm.disableAccount;
    const question = { ...words, title: words.title(people.label(person)) };
    if (await withLinks?.ask(question, { users: [person.id], demoted: false })) await change({ state: "disabled" });
  }
  async function changeRole(select: HTMLSelectElement) {
    const role = select.value as NonNullable<Account["role"]>;
    const question = accessWords(language.locale).demote(people.label(person), t.role[role]);
    const confirmed = role !== "member" || (await withLinks?.ask(question, { users: [person.id], demoted: true }));
    if (!confirmed || !(await change({ role }))) select.value = person.role ?? "member";
  }
  async function resetProfile() {
    if (await confirm({ ...resetWords, title: resetWords.title(people.label(person)) }))
      await change({ resetProfile: true });
  }
  const reset = () =>
    attempt.run(
      async () => (link = (await connection.client!.accounts.makeLink({ kind: "reset", user: person.id })).address),
    );

  /** The server stores the time at most once an hour, so minutes would be wrong. */
  function lastSeen(at: number): string {
    const now = Date.now();
    return now - at < 3_600_000 ? t.seenRecently : t.seen(language.when.ago(at, now));
  }
</script>

<Row
  title={self ? `${people.label(person)} (${t.you})` : person}
  {line}
  {note}
  {badge}
  data-testid="account"
  data-name={person.name}
  data-state={person.state}
>
  {#snippet mark()}
    {#if onselect}<span class="check">
        <input
          type="checkbox"
          data-testid="select-account"
          aria-label={members.select(people.label(person))}
          disabled={!manageable}
          checked={selected}
          onclick={({ shiftKey }) => onselect(shiftKey)}
        />
      </span>{/if}
    <Avatar {person} size="36px" />
  {/snippet}
  {#snippet tools()}
    {#if manageable}
      <button
        type="button"
        class="icon-button"
        data-testid="manage"
        title={t.manage(people.label(person))}
        aria-label={t.manage(people.label(person))}
        aria-expanded={open}
        aria-controls={id}
        onclick={() => (open = !open)}
      >
        <Icon name={open ? "up" : "down"} />
      </button>
    {/if}
  {/snippet}
  {#if open && manageable}
    <div {id} class="options">
      {#if owner}
        <div class="field">
          <label for="{id}-role">{t.roleOf(people.label(person))}</label>
          <select
            id="{id}-role"
            class="input"
            data-testid="account-role"
            disabled={attempt.busy}
            value={person.role ?? "member"}
            onchange={(event) => changeRole(event.currentTarget)}
          >
            {#each ["member", "moderator", "owner"] as const as role (role)}<option value={role}>
                {t.role[role]}
              </option>{/each}
          </select>
          <p>{t.roleHint}</p>
        </div>
      {/if}
      <div class="buttons">
        {#if owner && !disabled}<button
            type="button"
            class="button"
            data-testid="make-reset"
            disabled={attempt.busy}
            onclick={reset}
          >
            <Icon name="key" size={18} />
            {t.reset}
          </button>{/if}
        <button type="button" class="button" data-testid="reset-profile" disabled={attempt.busy} onclick={resetProfile}>
          <Icon name="pencil" size={18} />
          {resetWords.yes}
        </button>
        <button
          type="button"
          class="button"
          data-testid="toggle-account"
          disabled={attempt.busy || person.locked}
          onclick={() => (disabled ? change({ state: "active" }) : disable())}
        >
          <Icon name={disabled ? "unlock" : "ban"} size={18} />
          {disabled ? t.enable : t.disable}
        </button>
      </div>
      {#if !disabled}<p>{t.disableText}</p>{:else if person.locked}<p>{language.t.people.locked}</p>{/if}
      {#if link}<CreatedLink
          address={shareableLink(link, connection.home)}
          text={t.resetText(people.label(person))}
        />{/if}
      <FormError text={attempt.problem} />
      {#if owner}
        <div class="buttons data">
          <button type="button" class="button" data-testid="export-account" onclick={() => (request = "export")}>
            <Icon name="download" size={18} />
            {data.export.action}
          </button>
          <button type="button" class="button" data-testid="remove-account" onclick={() => (request = "remove")}>
            <Icon name="bin" size={18} />
            {data.remove.action}
          </button>
        </div>
      {/if}
      <ConfirmWithLinks bind:this={withLinks} />
      {#if request}<DataRequest {person} kind={request} {onremoved} onclose={() => (request = undefined)} />{/if}
    </div>
  {/if}
</Row>

<style>
  .options {
    display: grid;
    gap: 12px;
    margin: 6px 0 8px;
    padding: 14px 16px;
    border-radius: var(--radius);
    background: var(--paper);
  }
  .buttons {
    display: flex;
    flex-wrap: wrap;
    gap: 8px;
  }
  .data {
    padding-top: 12px;
    border-top: 1px solid var(--line);
  }
  p {
    font-size: 0.875rem;
    color: var(--ink-soft);
    text-wrap: pretty;
  }
</style>
