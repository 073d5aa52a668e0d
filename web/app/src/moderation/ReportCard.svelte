<script lang="ts">
  import type { HubbubError, UserReport } from "@hubbub/client";
  import { FormRequest } from "../state/app/form-request.svelte";
  import { useConnection, useHome, usePage, usePeople } from "../state/context";
  import { useAuthority } from "../state/use-authority";
  import { useConfirm } from "../state/use-confirm";
  import Avatar from "../ui/Avatar.svelte";
  import FormError from "../ui/FormError.svelte";
  import QuotedMessage from "./QuotedMessage.svelte";
  import PersonName from "../ui/PersonName.svelte";

  interface Props {
    report: UserReport;
    onact: (action: "ban" | "timeout") => void;
    onresolved: () => void;
    /** Called after the view behind the queue has changed. */
    onleave: () => void;
  }
  /** One report in the queue, with what the user may do about it. */
  let { report, onact, onresolved, onleave }: Props = $props();
  const { language, titles } = usePage();
  const people = usePeople();
  const connection = useConnection();
  const home = useHome();
  const authority = useAuthority();
  const confirm = useConfirm();
  const t = $derived(language.t.moderation.queue);
  const attempt = new FormRequest(() => language.t.account.problem);
  const id = $props.id();
  const { user, room, message } = $derived(report);
  /** Where the message is stored, if the user can open it. Private conversations are closed to moderators too. */
  const stored = $derived(
    room !== undefined && message?.conversation !== undefined && home.rooms.get(room)?.lasting
      ? { room, conversation: message.conversation, seq: message.seq }
      : undefined,
  );
  const quoted = $derived([message?.text, ...(message?.files ?? []).map(t.file)].filter(Boolean).join("\n"));
  let deleted = $state(false);

  function visit() {
    const { room, conversation, seq } = stored!;
    if (home.ofRoom(room)) home.showConversation(conversation, seq);
    else home.show({ kind: "room", room, seq });
    onleave();
  }

  async function remove() {
    const { conversation, seq } = stored!;
    if (deleted || !(await confirm(language.t.confirm.deleteMessage))) return;
    const request = () => connection.client!.conversations.timeline(conversation).delete(seq);
    deleted = await attempt.run(() => request().catch(ignore("not_found")));
  }

  async function resolve(outcome: "actioned" | "dismissed") {
    const [{ id }, done] = [report, onresolved];
    if (!(await attempt.run(() => connection.client!.reports.resolve(id, outcome).catch(ignore("conflict"))))) return;
    done();
    home.reports.remove(id);
  }

  /** Ignores the error which means that another moderator was faster. */
  function ignore(reason: string) {
    return (error: HubbubError) => {
      if (error.reason !== reason) throw error;
    };
  }
</script>

{#snippet action(label: string, testid: string, onclick: () => unknown, primary = false)}
  <button type="button" class="button" class:primary data-testid={testid} aria-describedby={id} {onclick}>
    {label}
  </button>
{/snippet}

<li data-testid="report" data-user={user.name}>
  <div class="who">
    <Avatar person={user} size="36px" />
    <div>
      <h3 {id} class="cut"><PersonName person={user} /></h3>
      <p class="soft">
        {room === undefined ? t.outsideRooms : titles.of(room)} ·
        <time datetime={new Date(report.time).toISOString()} title={language.when.exact(report.time)}>
          {language.when.ago(report.time, Date.now())}
        </time>
      </p>
    </div>
  </div>
  {#if quoted}<QuotedMessage text={quoted} />{/if}
  <p>
    <span class="soft">{report.reporter ? t.by(people.label(report.reporter)) : t.reason}</span>
    <bdi>{report.reason}</bdi>
  </p>
  <FormError text={attempt.problem} />
  <div class="actions">
    {#if stored}
      {@render action(t.visit, "report-visit", visit)}
      {#if authority.may("moderate_messages", user.id, room)}
        {@render action(deleted ? t.deleted : t.delete, "report-delete", remove)}
      {/if}
    {/if}
    {#if authority.mayTimeOut(user.id)}
      {@render action(language.t.safety.timeout, "report-timeout", () => onact("timeout"))}
    {/if}
    {#if authority.mayBanFromRoom(user.id, room) || authority.mayBanFromServer(user.id)}
      {@render action(language.t.person.ban, "report-ban", () => onact("ban"))}
    {/if}
  </div>
  <div class="actions closing">
    {@render action(t.dismiss, "report-dismiss", () => resolve("dismissed"))}
    {@render action(t.resolve, "report-resolve", () => resolve("actioned"), true)}
  </div>
</li>

<style>
  li {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 10px;
    padding: 14px;
    border: 1px solid var(--line);
    border-radius: var(--radius);
    overflow-wrap: anywhere;
  }
  .who {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    align-items: center;
    gap: 12px;
  }
  h3 {
    font-size: 1rem;
  }
  .soft {
    font-size: 0.875rem;
    color: var(--ink-soft);
  }
  .actions {
    display: flex;
    flex-wrap: wrap;
    gap: 8px;
  }
  .closing {
    justify-content: flex-end;
    padding-top: 10px;
    border-top: 1px solid var(--line);
  }
  .button {
    min-height: 38px;
    font-size: 0.875rem;
  }
</style>
