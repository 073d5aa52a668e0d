<script lang="ts">
  import { HubbubError, type DialIn, type Phone } from "@hubbub/client";
  import { onMount } from "svelte";
  import { errorMessage, FormRequest } from "../state/app/form-request.svelte";
  import { usePage } from "../state/context";
  import { copy } from "../ui/copy";
  import FormError from "../ui/FormError.svelte";
  import Icon from "../ui/Icon.svelte";
  import CallPhone from "./CallPhone.svelte";

  interface Props {
    phone: Phone;
    room: string;
    /** The invitation's link, once it exists. */
    link: string | undefined;
  }
  /** The phone part of an invitation: number and PIN, and for hosts the switch and a field to call someone. */
  let { phone, room, link }: Props = $props();
  const { language } = usePage();
  const t = $derived(language.t.phone);
  const attempt = new FormRequest(() => language.t.account.problem);
  const id = $props.id();
  let dialIn = $state.raw<DialIn>();
  let copied = $state(false);
  const pin = $derived(dialIn?.pin?.replace(/^(\d{3})(\d{3})/, "$1 $2 ").concat("#"));

  onMount(async () => {
    try {
      dialIn = await phone.dialIn(room);
    } catch (error) {
      // Those who may not invite see nothing.
      if (!(error instanceof HubbubError && error.reason === "forbidden"))
        attempt.problem = errorMessage(error, language.t.account.problem);
    }
  });

  async function toggle(input: HTMLInputElement) {
    copied = false;
    await attempt.run(async () => (dialIn = await phone.setDialIn(room, input.checked)));
    input.checked = dialIn?.pin !== undefined;
  }

  /** Phones pause at each comma, and then send the PIN. */
  const dialLink = (number: string) => `tel:${number.replace(/[^+\d]/g, "")},,${dialIn?.pin}%23`;
</script>

{#if dialIn && (dialIn.host || pin)}
  <section aria-label={t.title} data-testid="dial-in">
    {#if dialIn.host}
      <div>
        <label class="check">
          <input
            type="checkbox"
            role="switch"
            data-testid="dial-in-switch"
            aria-describedby="{id}-hint"
            checked={pin !== undefined}
            onchange={(event) => toggle(event.currentTarget)}
          />
          {t.title}
        </label>
        <p id="{id}-hint">{dialIn.suspended ? t.suspended : t.hint}</p>
      </div>
    {:else}
      <h3>{t.title}</h3>
    {/if}
    {#if pin}
      <dl>
        <dt>{t.dial}</dt>
        {#each dialIn.numbers as number, i (i)}<dd><a href={dialLink(number)}>{number}</a></dd>{:else}<dd
            class="unknown"
          >
            {t.noNumber}
          </dd>{/each}
        <dt>{t.pin}</dt>
        <dd data-testid="dial-in-pin">{pin}</dd>
      </dl>
      {#if dialIn.host}
        <button
          type="button"
          class="button"
          data-testid="dial-in-replace"
          onclick={() => attempt.run(async () => ([dialIn, copied] = [await phone.replacePin(room), false]))}
        >
          {t.replace}
        </button>
      {/if}
      {#if link}
        <button
          type="button"
          class="button"
          data-testid="dial-in-copy"
          onclick={async () => (copied = await copy(t.info(link, dialIn?.numbers.join(", ") ?? "", pin)))}
        >
          <Icon name={copied ? "check" : "copy"} size={18} />
          {copied ? t.copied : t.copy}
        </button>
      {/if}
    {/if}
    {#if dialIn.prefixes.length > 0}<CallPhone {phone} {room} prefixes={dialIn.prefixes} />{/if}
  </section>
{/if}
<FormError text={attempt.problem} />

<style>
  section {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 10px;
    padding-top: 8px;
    border-top: 1px solid var(--line);
  }
  h3 {
    font-size: 1rem;
  }
  p {
    font-size: 0.875rem;
    line-height: 1.35;
    color: var(--ink-soft);
  }
  dl {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    gap: 4px 16px;
    margin: 0;
  }
  dt {
    grid-column: 1;
    color: var(--ink-soft);
  }
  dd {
    grid-column: 2;
    margin: 0;
    font-weight: 600;
    font-variant-numeric: tabular-nums;
    overflow-wrap: anywhere;
    user-select: text;
  }
  .unknown {
    font-weight: inherit;
  }
  a {
    color: inherit;
  }
</style>
