<script lang="ts">
  import type { Phone, PhoneCall } from "@hubbub/client";
  import { FormRequest } from "../state/app/form-request.svelte";
  import { usePage } from "../state/context";
  import { maxCallerName } from "../text/phone-caller";
  import FormError from "../ui/FormError.svelte";
  import Icon from "../ui/Icon.svelte";

  interface Props {
    phone: Phone;
    room: string;
    prefixes: readonly string[];
  }
  /** Calls a number into the room, and shows the calls in progress and the outcome of the last one. */
  let { phone, room, prefixes }: Props = $props();
  const { language } = usePage();
  const t = $derived(language.t.phone);
  const attempt = new FormRequest(() => language.t.account.problem);
  const id = $props.id();
  let number = $state("");
  let name = $state("");
  let all = $state.raw<readonly PhoneCall[]>([]);
  const calls = $derived(all.filter((call) => call.room === room && (call.state !== "ended" || call === all.at(-1))));
  const allowed = $derived(prefixes.join(", "));

  $effect(() => {
    all = phone.calls;
    return phone.on("call", () => (all = phone.calls));
  });

  async function call(event: SubmitEvent) {
    event.preventDefault();
    if (
      await attempt.run(() => phone.call(room, number, { name }), {
        invalid: t.invalid,
        forbidden: t.notAllowed(allowed),
        conflict: t.noLine,
      })
    )
      number = name = "";
  }
</script>

<form class="field" onsubmit={call}>
  <label for="{id}-number">{t.number}</label>
  <input
    id="{id}-number"
    class="input"
    type="tel"
    autocomplete="off"
    required
    aria-describedby="{id}-prefixes"
    data-testid="phone-number"
    bind:value={number}
  />
  <p id="{id}-prefixes">{t.prefixes(allowed)}</p>
  <div class="row">
    <input
      class="input"
      autocomplete="off"
      maxlength={maxCallerName}
      placeholder={t.optionalName}
      aria-label={t.optionalName}
      data-testid="phone-name"
      bind:value={name}
    />
    <button class="button" data-testid="phone-call"><Icon name="phone" size={18} /> {t.call}</button>
  </div>
</form>
<div role="status">
  {#each calls as placed (placed.id)}
    <div class="row" data-testid="phone-status">
      <span><strong>{placed.number}</strong> {placed.reason ? t.reason[placed.reason] : t.state[placed.state]}</span>
      {#if placed.state !== "ended"}
        <button
          type="button"
          class="button quiet"
          aria-label={t.hangUpOn(placed.number)}
          onclick={() => attempt.run(() => phone.cancel(placed.id), { not_found: t.state.ended })}
        >
          {t.hangUp}
        </button>
      {/if}
    </div>
  {/each}
</div>
<FormError text={attempt.problem} />

<style>
  .row {
    display: flex;
    align-items: center;
    gap: 8px;
  }
  .row > :first-child {
    flex: 1;
    min-width: 0;
  }
  .button {
    flex: none;
    padding: 0 14px;
  }
  strong {
    display: block;
    font-weight: 600;
  }
  p {
    font-size: 0.875rem;
    color: var(--ink-soft);
  }
</style>
