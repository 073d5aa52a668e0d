<script lang="ts">
  import type { Bot, BotChange } from "@hubbub/client";
  import { onMount } from "svelte";
  import { useConfirm } from "../state/use-confirm";
  import { FormRequest } from "../state/app/form-request.svelte";
  import { useConnection, usePage, usePeople } from "../state/context";
  import { toName } from "../text/display-name";
  import Field from "../ui/Field.svelte";
  import Icon from "../ui/Icon.svelte";
  import Avatar from "../ui/Avatar.svelte";
  import FormError from "../ui/FormError.svelte";
  import Row from "../ui/Row.svelte";
  import CreatedLink from "./CreatedLink.svelte";

  /** Bot management for moderators and owners. */
  const { language } = usePage();
  const connection = useConnection();
  const confirm = useConfirm();
  const people = usePeople();
  const t = $derived(language.t.bots);
  const attempt = new FormRequest(() => language.t.account.problem);
  const id = $props.id();

  let all = $state.raw<readonly Bot[]>();
  let online = $state.raw<ReadonlySet<string>>(new Set());
  let name = $state("");
  let about = $state("");
  let tried = $state(false);
  /** A new token, which the server reveals only once. */
  let made = $state.raw<{ readonly bot: string; readonly name: string; readonly token: string }>();
  let open = $state("");

  onMount(() => {
    void attempt.run(async () => void (all = await connection.client!.bots.list()));
    const refreshOnline = async () =>
      void (online = new Set((await connection.client?.users().catch(() => []))?.map((user) => user.id)));
    void refreshOnline();
    const timer = setInterval(() => void refreshOnline(), 5_000);
    return () => clearInterval(timer);
  });

  const byName = (a: Bot, b: Bot) => a.name.localeCompare(b.name, language.locale);

  function onsubmit(event: SubmitEvent) {
    event.preventDefault();
    tried = true;
    if (toName(name) === "") return;
    void attempt.run(
      async () => {
        const { bot, token = "" } = await connection.client!.bots.make(toName(name), about.trim());
        all = [...(all ?? []), bot].toSorted(byName);
        made = { bot: bot.id, name: bot.name, token };
        name = about = "";
        tried = false;
      },
      { conflict: t.full },
    );
  }

  const change = (bot: Bot, what: BotChange) =>
    attempt.run(async () => {
      const { bot: now, token } = await connection.client!.bots.change(bot.id, what);
      all = all?.map((other) => (other.id === now.id ? now : other));
      made = token === undefined ? undefined : { bot: now.id, name: now.name, token };
    });

  async function changeToken(bot: Bot, token: "new" | "none") {
    const words = token === "new" ? language.t.confirm.resetBotToken : language.t.confirm.revokeBotToken;
    if (bot.hasToken && !(await confirm({ ...words, title: words.title(bot.name) }))) return;
    await change(bot, { token });
  }

  async function remove(bot: Bot) {
    if (!(await confirm({ title: t.removeTitle(bot.name), text: t.removeText, yes: t.remove }))) return;
    await attempt.run(async () => {
      all = await connection.client!.bots.remove(bot.id);
      if (made?.bot === bot.id) made = undefined;
    });
  }

  function subtitleOf(bot: Bot): string {
    const maker = people.of(bot.maker)?.name;
    const seen = bot.seenAt === undefined ? t.never : t.seen(language.when.ago(bot.seenAt, Date.now()));
    return [bot.about, online.has(bot.id) ? t.online : seen, maker && t.madeBy(maker)].filter(Boolean).join(" · ");
  }
</script>

<form {onsubmit}>
  <p>{t.text}</p>
  <div class="fields">
    <Field
      label={t.name}
      testid="bot-name"
      bind:value={name}
      placeholder={t.namePlaceholder}
      problem={tried && toName(name) === "" ? t.nameMissing : undefined}
      maxlength={64}
      autocomplete="off"
    />
    <Field
      label={t.about}
      testid="bot-about"
      bind:value={about}
      placeholder={t.aboutPlaceholder}
      maxlength={200}
      autocomplete="off"
    />
  </div>
  <button class="button primary" type="submit" data-testid="make-bot" disabled={attempt.busy}>{t.make}</button>
  {#if made}{#key made.token}<CreatedLink address={made.token} text={t.token(made.name)} />{/key}{/if}
  <FormError text={attempt.problem} />
</form>

{#if all}
  <ul>
    {#each all as bot (bot.id)}
      <Row
        title={bot.name}
        line={subtitleOf(bot)}
        badge={bot.hasToken ? undefined : t.noToken}
        data-testid="bot"
        data-name={bot.name}
        data-online={String(online.has(bot.id))}
      >
        {#snippet mark()}<Avatar person={bot} size="36px" />{/snippet}
        {#snippet tools()}
          <button
            type="button"
            class="icon-button"
            data-testid="bot-options"
            title={t.options(bot.name)}
            aria-label={t.options(bot.name)}
            aria-expanded={open === bot.id}
            aria-controls="{id}-{bot.id}"
            onclick={() => (open = open === bot.id ? "" : bot.id)}
          >
            <Icon name={open === bot.id ? "up" : "down"} />
          </button>
        {/snippet}
        {#if open === bot.id}
          <div id="{id}-{bot.id}" class="options">
            <button
              type="button"
              class="button"
              data-testid="bot-new-token"
              disabled={attempt.busy}
              onclick={() => changeToken(bot, "new")}
            >
              <Icon name="key" size={18} />
              {t.newToken}
            </button>
            {#if bot.hasToken}<button
                type="button"
                class="button"
                data-testid="bot-revoke"
                disabled={attempt.busy}
                onclick={() => changeToken(bot, "none")}
              >
                <Icon name="ban" size={18} />
                {t.revoke}
              </button>{/if}
            <button
              type="button"
              class="button"
              data-testid="bot-remove"
              disabled={attempt.busy}
              onclick={() => remove(bot)}
            >
              <Icon name="remove" size={18} />
              {t.remove}
            </button>
            {#if bot.hasToken}<p>{t.newTokenText}</p>{/if}
          </div>
        {/if}
      </Row>
    {:else}
      <li class="none">{t.none}</li>
    {/each}
  </ul>
{/if}

<style>
  form {
    display: grid;
    gap: 16px;
  }
  .fields {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(200px, 1fr));
    gap: 12px;
  }
  p,
  .none {
    color: var(--ink-soft);
    text-wrap: pretty;
  }
  ul {
    margin-top: 24px;
    padding-top: 12px;
    border-top: 1px solid var(--line);
  }
  .options {
    display: flex;
    flex-wrap: wrap;
    gap: 8px;
    margin: 6px 0 8px;
    padding: 14px 16px;
    border-radius: var(--radius);
    background: var(--paper);
  }
  .options p {
    flex-basis: 100%;
    font-size: 0.875rem;
  }
</style>
